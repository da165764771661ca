"""What `holdfast doctor` asks and moto lacks: quotas of a new account, IAM's policy simulator, the default key of EBS, and the default VPC's route."""

import json
from moto.core.responses import ActionResult
from moto.ec2.models import ec2_backends
from moto.ec2.responses.settings import Settings
from moto.iam.responses import IamResponse
from moto.servicequotas.exceptions import NoSuchResource
from moto.servicequotas.responses import ServiceQuotasResponse
import rights
from makers import ACCOUNT

# Standard on-demand and Spot vCPUs (EC2 User Guide, "Spot Instance quotas"), SSM documents, Elastic IP addresses and snapshots. Other families begin with 0.
DEFAULTS = {"L-1216C47A": 5, "L-34B43A08": 5, "L-60D2045D": 500, "L-0263D0A3": 5, "L-309BACF6": 100000}
applied = {}


def get_service_quota(self):
    """Only a quota that was changed has an applied value."""
    code = json.loads(self.body)["QuotaCode"]
    if code not in applied:
        raise NoSuchResource
    return json.dumps({"Quota": {"QuotaCode": code, "Value": applied[code]}})


def get_default(self):
    code = json.loads(self.body)["QuotaCode"]
    return json.dumps({"Quota": {"QuotaCode": code, "Value": DEFAULTS.get(code, 0)}})


def request_increase(self):
    """Granted at once."""
    asked = json.loads(self.body)
    applied[asked["QuotaCode"]] = asked["DesiredValue"]
    return json.dumps({"RequestedQuota": {"QuotaCode": asked["QuotaCode"], "Status": "APPROVED"}})


def simulate(self):
    role = rights.role_of(self._get_param("PolicySourceArn").rsplit("/", 1)[-1])
    [resource] = self._get_param("ResourceArns", ["*"])
    context = {it["ContextKeyName"]: it["ContextKeyValues"][0] for it in self._get_param("ContextEntries", None) or []}
    decided = lambda action: "allowed" if rights.may(role, action, resource, context) else "implicitDeny"
    results = [{"EvalActionName": it, "EvalDecision": decided(it)} for it in self._get_param("ActionNames")]
    return ActionResult({"EvaluationResults": results, "IsTruncated": False})


def get_default_key(self):
    return ActionResult({"KmsKeyId": self.ec2_backend.default_kms_key_id or "alias/aws/ebs"})


def route_default_vpc():
    """A default VPC has an internet gateway, and a route to it."""
    ec2 = ec2_backends[ACCOUNT]["us-east-1"]
    gateway = ec2.create_internet_gateway()
    ec2.attach_internet_gateway(gateway.id, ec2.default_vpc.id)
    table = next(it for it in ec2.route_tables.values() if it.vpc_id == ec2.default_vpc.id)
    ec2.create_route(table.id, "0.0.0.0/0", gateway_id=gateway.id)


def install():
    route_default_vpc()
    ServiceQuotasResponse.get_service_quota = get_service_quota
    ServiceQuotasResponse.get_aws_default_service_quota = get_default
    ServiceQuotasResponse.request_service_quota_increase = request_increase
    IamResponse.simulate_principal_policy = simulate
    Settings.get_ebs_default_kms_key_id = get_default_key
