"""
moto in one process with what it lacks for a control plane of functions; each module says what that is.
usage: main.py PORT FOLDER CHECKOUT     SPEED=10 makes schedules, retries and alarms ten times as fast
"""

import io, json, logging, os, signal, sys, threading
from urllib.parse import parse_qs

port, folder, checkout = int(sys.argv[1]), os.path.abspath(sys.argv[2]), os.path.abspath(sys.argv[3])
speed, endpoint = float(os.environ.get("SPEED", "1")), f"http://localhost:{port}"
os.environ.update(MOTO_PORT=str(port), AWS_EC2_METADATA_DISABLED="true")
logging.getLogger("werkzeug").setLevel(logging.ERROR)
from moto.core.config import default_user_config  # before anything else of moto reads it

default_user_config["stepfunctions"]["execute_state_machine"] = True
default_user_config["iam"]["load_aws_managed_policies"] = True
import moto.s3.models
import moto.server
from moto.iam.access_control import PermissionResult
from moto.moto_server.werkzeug_app import DomainDispatcherApplication
import agents, alarms, cloudformation, events, experiments, functions, instances, machines, makers, prices, quotas, rights, sandboxes, shortcuts, snapshots, states
from left import left

makers.endpoint = endpoint
functions.install(endpoint, folder, speed)
events.install(speed)
instances.install()
snapshots.install()
experiments.install(speed)
machines.install(endpoint, checkout)
agents.install(speed)
alarms.install(speed)
states.install(checkout)
cloudformation.install()
quotas.install()
shortcuts.install()

# What the server saw, for the tests: GET /harness/denied and so on. `used` is rights by role, with the statements that gave them.
SEEN = {"denied": rights.denied, "denials": rights.denials, "mistakes": rights.mistakes, "used": rights.used, "calls": functions.calls}
table, answer = threading.RLock(), DomainDispatcherApplication.__call__


def asked(path, query):
    if path == "interrupt":
        return instances.interrupt(parse_qs(query)["instance"][0], experiments.NOTICE / speed)
    if path == "left":
        return left()
    return SEEN[path]


def called(self, environ, start_response):
    if environ["PATH_INFO"].startswith("/harness/"):
        told = asked(environ["PATH_INFO"].removeprefix("/harness/"), environ.get("QUERY_STRING", ""))
        start_response("200 OK", [("Content-Type", "application/json")])
        return [json.dumps(told, default=list).encode()]
    if environ.get("HTTP_X_AMZ_TARGET") == "AWSPriceListService.GetProducts":
        return prices.get_products(environ, start_response)
    signed = rights.SIGNED.search(environ.get("HTTP_AUTHORIZATION", ""))
    if signed and rights.role_of(signed[1]):
        body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
        environ["wsgi.input"] = io.BytesIO(body)
        refused = rights.check(environ, body)
        if refused:
            return rights.refusal(environ, refused, start_response)
    # DynamoDB's conditions hold for whole writes; moto's threads could meet between condition and write.
    if environ.get("HTTP_X_AMZ_TARGET", "").startswith("DynamoDB_"):
        with table:
            return answer(self, environ, start_response)
    return answer(self, environ, start_response)


permitted = moto.s3.models.FakeBucket.get_permission
OVER_TLS = {"aws:SecureTransport", "s3:TlsVersion"}


def over_tls(self, action, resource):
    """moto denies where a Deny's condition does not hold. Each request counts as one over TLS 1.3."""
    if self.policy is None:
        return permitted(self, action, resource)
    keep, policy = self.policy, json.loads(self.policy)
    keys = lambda it: {key for test in it.get("Condition", {}).values() for key in test}
    policy["Statement"] = [it for it in policy["Statement"] if it["Effect"] != "Deny" or not keys(it) & OVER_TLS]
    if not policy["Statement"]:
        return PermissionResult.NEUTRAL
    try:
        self.policy = json.dumps(policy).encode()
        return permitted(self, action, resource)
    finally:
        self.policy = keep


def stop(*_):
    for part in (sandboxes, states, machines):
        part.stop()
    os._exit(0)


DomainDispatcherApplication.__call__ = called
moto.s3.models.FakeBucket.get_permission = over_tls
moto.server.signal_handler = stop
signal.signal(signal.SIGTERM, stop)
moto.server.main(["-H", "127.0.0.1", "-p", str(port)])
