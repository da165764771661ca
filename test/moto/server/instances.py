"""
EC2 for moto: launches by token and as many as asked for, states that take their time and are told to EventBridge, status
checks, Spot interruptions, and machines behind the instances.
"""

import copy, hashlib, ipaddress, json, threading, time
import moto.ec2.models.instances as models
import moto.ec2.responses.instances as responses
import moto.ec2.utils as utils
from moto.ec2.exceptions import EC2ClientError
import events, machines
from makers import ACCOUNT

PENDING, CHECKS, ENDING = 1.5, 3.0, 1.5  # seconds until an instance runs, its checks are ok, it is terminated
IMAGE_GIB = 15  # the size with which moto describes every image
RUNNING, ENDED = 16, (32, 48)
TAGGABLE = ("instance", "volume", "network-interface", "spot-instances-request")
tokens, lock = {}, threading.RLock()
own = {}  # moto's methods in whose place ours are


def tell(instance, kind, detail):
    backend = instance.ec2_backend
    arn = f"arn:aws:ec2:{backend.region_name}:{ACCOUNT}:instance/{instance.id}"
    events.publish(ACCOUNT, backend.region_name, "aws.ec2", kind, {"instance-id": instance.id, **detail}, [arn])


def become(instance, code, name):
    instance._state = models.InstanceState(name, code)
    tell(instance, "EC2 Instance State-change Notification", {"state": name})


def after(seconds, work):
    timer = threading.Timer(seconds, work)
    timer.daemon = True
    timer.start()


def running(instance):
    if instance.state_code == 0:
        instance.runs_since = time.time()
        become(instance, RUNNING, "running")
        machines.booted(instance, role_of(instance))


def ended(instance):
    # moto keeps the address for ever.
    for address in instance._private_ips:
        instance.ec2_backend.get_subnet(instance.subnet_id).del_subnet_ip(address)
    instance._private_ips = set()
    # moto also keeps an interface attached that the launch was given.
    for card in getattr(instance, "given_cards", []):
        card.instance, card.attachment_id, card.status = None, None, "available"
    become(instance, 48, "terminated")
    machines.ended(instance)


def role_of(instance):
    association = instance.ec2_backend.iam_instance_profile_associations.get(instance.id)
    roles = association.iam_instance_profile.roles if association else []
    # moto forgets the profile of an instance that ends.
    instance.last_role = roles[0].name if roles else getattr(instance, "last_role", None)
    return instance.last_role


def run_instances(self):
    """EC2 API Reference, "Ensuring idempotency": one token, one launch, for as long as an instance of it lives."""
    ask, backend = self._get_param, self.ec2_backend
    token = None if ask("DryRun") else ask("ClientToken")
    wanted = {key: value for key, value in self._get_params().items() if key != "ClientToken"}
    digest = hashlib.sha256(json.dumps(wanted, sort_keys=True, default=str).encode()).hexdigest()
    with lock:
        known = tokens.get((backend.region_name, token)) if token else None
        if known:
            return responses.ActionResult(launched_before(known, digest))
        check(ask, backend)
        # moto launches MinCount.
        self._get_param = lambda name, *more, **kw: ask("MaxCount" if name == "MinCount" else name, *more, **kw)
        try:
            answer = own["launch"](self)
        finally:
            self._get_param = ask
        reservation = backend.reservations[next(reversed(backend.reservations))]
        if token:
            tokens[(backend.region_name, token)] = (digest, reservation)
    # moto gives the instance profile only to the first instance of a launch.
    first = backend.iam_instance_profile_associations.get(reservation.instances[0].id)
    for instance in reservation.instances[1:] if first else []:
        backend.associate_iam_instance_profile(instance_id=instance.id, iam_instance_profile_arn=first.iam_instance_profile.arn)
    # moto tags instances and volumes only.
    tags = [it["Tags"] for it in ask("TagSpecifications", []) if it["ResourceType"] == "network-interface"]
    for instance in reservation.instances:
        # moto leaves an instance that is launched on an existing interface outside that interface's zone.
        given = [card.get("NetworkInterfaceId") for card in ask("NetworkInterfaces", [])]
        instance.given_cards = [card for card in instance.nics.values() if card.id in given]
        for card in instance.given_cards[:1]:
            instance._placement.zone = card.subnet.availability_zone
        cards = [card.id for card in instance.nics.values()]
        backend.create_tags(cards, {tag["Key"]: tag["Value"] for some in tags for tag in some})
        become(instance, 0, "pending")
        after(PENDING, lambda it=instance: running(it))
    return answer


def launched_before(known, digest):
    before, reservation = known
    if before != digest:
        words = "Arguments on this idempotent request are inconsistent with arguments used in previous request(s)."
        raise EC2ClientError("IdempotentParameterMismatch", words)
    if all(it.state_code in ENDED for it in reservation.instances):
        words = "The client token was used for a request whose instances have been terminated."
        raise EC2ClientError("IdempotentInstanceTerminated", words)
    return reservation


def check(ask, backend):
    """What EC2 refuses and moto takes, in a dry run, too."""
    cards = ask("NetworkInterfaces", [])
    if ask("ImageId"):
        backend.describe_images(ami_ids=[ask("ImageId")])
    if ask("KeyName"):
        backend.describe_key_pairs(key_names=[ask("KeyName")])
    subnets = [backend.get_subnet(it) for it in (ask("SubnetId"), *(card.get("SubnetId") for card in cards)) if it]
    addresses = [it for it in (ask("PrivateIpAddress"), *(card.get("PrivateIpAddress") for card in cards)) if it]
    if addresses and subnets:
        if ipaddress.ip_address(addresses[0]) not in subnets[0].cidr:
            words = f"Address {addresses[0]} does not fall within the subnet's address range"
            raise EC2ClientError("InvalidParameterValue", words)
        if addresses[0] in subnets[0]._subnet_ips:
            raise EC2ClientError("InvalidIPAddress.InUse", f"Address {addresses[0]} is in use.")
    kind = ask("InstanceType")
    if kind and not backend.describe_instance_types([kind], {}):
        raise EC2ClientError("InvalidParameterValue", f"Invalid value '{kind}' for InstanceType.")
    for group in ask("SecurityGroupIds", []):
        if backend.get_security_group_from_id(group) is None:
            raise EC2ClientError("InvalidGroup.NotFound", f"The security group '{group}' does not exist")
    for it in ask("TagSpecifications", []):
        if it["ResourceType"] not in TAGGABLE:
            words = f"'{it['ResourceType']}' is not a valid taggable resource type for this operation."
            raise EC2ClientError("InvalidParameterValue", words)


def validate_mapping(mapping):
    """moto refuses a root mapping without a size, and keeps its volume, where EC2 takes both values from the image."""
    if mapping.get("DeviceName") in ("/dev/xvda", "/dev/sda1") and "Ebs" in mapping:
        mapping["Ebs"].setdefault("VolumeSize", IMAGE_GIB)
        mapping["Ebs"].setdefault("DeleteOnTermination", True)
    own["validate_mapping"](mapping)


def terminated(self):
    """moto ends an instance at once, and ignores stop protection (EC2 User Guide, "Enable stop protection for your EC2 instances")."""
    before = copy.copy(self._state)
    if self.state_code not in ENDED:
        if self.disable_api_stop in (True, "true"):
            raise models.OperationDisableApiStopNotPermitted(self.id)
        own["terminate"](self)
        machines.halted(self)
        become(self, 32, "shutting-down")
        after(ENDING, lambda: ended(self))
    return before


def stopped(self):
    before = own["stop"](self)
    machines.halted(self)
    become(self, 64, "stopping")
    after(ENDING, lambda: become(self, 80, "stopped"))
    return before


def started(self):
    before = own["start"](self)
    become(self, 0, "pending")
    after(PENDING, lambda: running(self))
    return before


def interrupt(name, notice):
    """EC2 User Guide, "Spot Instance interruption notices": a warning, and two minutes later the end."""
    from moto.ec2.models import ec2_backends

    for backend in ec2_backends[ACCOUNT].values():
        instance = backend.get_instance_by_id(name)
        if instance:
            if instance.lifecycle != "spot":
                raise ValueError(f"{name} is no Spot instance")
            tell(instance, "EC2 Spot Instance Interruption Warning", {"instance-action": "terminate"})
            after(notice, instance.terminate)


def status(self):
    """The tag `moto:checks` of an instance says what its checks say: how a test impairs one."""
    said = next((tag["value"] for tag in self.get_tags() if tag["key"] == "moto:checks"), None)
    if self.state_code != RUNNING:
        said = "not-applicable"
    elif said is None:
        said = "initializing" if time.time() < getattr(self, "runs_since", 0) + CHECKS else "ok"
    detail = {"ok": "passed", "impaired": "failed"}.get(said, said)
    return {"Status": said, "Details": [{"Name": "reachability", "Status": detail}]}


def describe_instance_status(self, instance_ids, include_all_instances, filters):
    """moto lets filters of checks pass, and schedules no events."""
    of_checks = {"instance-status.status": "instance_status", "system-status.status": "system_status"}
    asked = {it["name"]: it["values"] for it in filters or []}
    unknown = set(asked) - {*of_checks, "instance-state-name", "instance-state-code", "event.code"}
    if unknown:
        raise NotImplementedError(f"filters {unknown} of DescribeInstanceStatus")
    if "event.code" in asked:
        return []
    passes = lambda it, name: getattr(it, of_checks[name])["Status"] in asked[name]
    found = own["describe_status"](self, instance_ids, include_all_instances, filters)
    return [it for it in found if all(passes(it, name) for name in asked if name in of_checks)]


def install():
    response, instance, backend = responses.InstanceResponse, models.Instance, models.InstanceBackend
    own.update(launch=response.run_instances, describe_status=backend.describe_instance_status)
    own.update(validate_mapping=response._validate_block_device_mapping)
    response._validate_block_device_mapping = staticmethod(validate_mapping)
    own.update(terminate=instance.terminate, stop=instance.stop, start=instance.start)
    response.run_instances, backend.describe_instance_status = run_instances, describe_instance_status
    instance.terminate, instance.stop, instance.start = terminated, stopped, started
    instance.instance_status = instance.system_status = property(status)
    utils.filter_dict_attribute_mapping.update({"client-token": "client_token"})
