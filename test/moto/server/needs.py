"""
What a call has to be allowed: actions on resources, with the keys that conditions may ask for, as the Service Authorization
Reference lists them. Only calls that this control plane and its nodes make; any other needs its own name on everything.
"""

import re
from urllib.parse import unquote
from makers import ACCOUNT

LAUNCHED = ("instance", "network-interface", "volume")


def arn(service, region, rest, account=ACCOUNT):
    return f"arn:aws:{service}:{region}:{account}:{rest}"


def listed(params, prefix):
    """`Prefix.1`, `Prefix.2.Inner` of the query protocol, as a list."""
    found = {}
    for key, value in params.items():
        match = re.fullmatch(re.escape(prefix) + r"\.(\d+)(?:\.(.+))?", key)
        if match:
            found.setdefault(int(match[1]), {})[match[2] or ""] = value
    return [it[""] if set(it) == {""} else it for _, it in sorted(found.items())]


def tags_in(params):
    return {it["Key"]: it.get("Value", "") for it in listed(params, "Tag")}


def tags_of(instance, prefix="aws:ResourceTag/"):
    from moto.ec2.models import ec2_backends

    for backend in ec2_backends[ACCOUNT].values():
        it = backend.get_instance_by_id(instance) or backend.volumes.get(instance) or backend.snapshots.get(instance)
        if it:
            return {prefix + tag["key"]: tag["value"] for tag in it.get_tags()}
    return {}


def of_launch(p, region):
    tags = {it["ResourceType"]: tags_in(it) for it in listed(p, "TagSpecification")}
    cards = listed(p, "NetworkInterface")
    subnets = [p["SubnetId"]] if "SubnetId" in p else [it["SubnetId"] for it in cards if "SubnetId" in it]
    groups = listed(p, "SecurityGroupId") or [it for card in cards for it in listed(card, "SecurityGroupId")]
    template = p.get("LaunchTemplate.LaunchTemplateId") or p.get("LaunchTemplate.LaunchTemplateName")
    named = {
        "key-pair": p.get("KeyName"),
        "launch-template": template,
        "placement-group": p.get("Placement.GroupName"),
        "subnet": (subnets or ["subnet-default"])[0],
    }
    yield "ec2:RunInstances", arn("ec2", region, f"image/{p.get('ImageId', 'ami-template')}", ""), {}
    for it in groups or ["sg-default"]:
        yield "ec2:RunInstances", arn("ec2", region, f"security-group/{it}"), {}
    for kind, name in named.items():
        if name:
            yield "ec2:RunInstances", arn("ec2", region, f"{kind}/{name}"), {}
    given = [it["NetworkInterfaceId"] for it in cards if "NetworkInterfaceId" in it]
    for it in given:
        yield "ec2:RunInstances", arn("ec2", region, f"network-interface/{it}"), {}
    for kind in LAUNCHED:
        if kind == "network-interface" and given and len(given) == len(cards):
            continue
        own = tags.get(kind, {})
        keys = {**{f"aws:RequestTag/{key}": value for key, value in own.items()}, "aws:TagKeys": list(own) or None}
        yield "ec2:RunInstances", arn("ec2", region, f"{kind}/*"), keys
        if own:
            yield "ec2:CreateTags", arn("ec2", region, f"{kind}/*"), {**keys, "ec2:CreateAction": "RunInstances"}
    for kind in set(tags) - set(LAUNCHED):
        yield "ec2:CreateTags", arn("ec2", region, f"{kind}/*"), {"ec2:CreateAction": "RunInstances"}
    yield from passed_role(p.get("IamInstanceProfile.Arn", "").rsplit("/", 1)[-1] or p.get("IamInstanceProfile.Name"))


def passed_role(profile):
    from moto.iam.models import iam_backends

    for it in iam_backends[ACCOUNT]["aws"].instance_profiles.values():
        for role in it.roles if it.name == profile else []:
            yield "iam:PassRole", role.arn, {"iam:PassedToService": "ec2.amazonaws.com"}


def of_ec2(action, p, region, path):
    if action == "RunInstances":
        yield from of_launch(p, region)
    elif action in ("TerminateInstances", "StopInstances", "StartInstances"):
        for it in listed(p, "InstanceId"):
            yield f"ec2:{action}", arn("ec2", region, f"instance/{it}"), tags_of(it)
    elif action == "ModifyInstanceAttribute":
        yield f"ec2:{action}", arn("ec2", region, f"instance/{p['InstanceId']}"), tags_of(p["InstanceId"])
    elif action == "CreateVolume":
        tags = {key: value for it in listed(p, "TagSpecification") for key, value in tags_in(it).items()}
        asked = {**{f"aws:RequestTag/{key}": value for key, value in tags.items()}, "aws:TagKeys": list(tags)}
        yield "ec2:CreateVolume", arn("ec2", region, "volume/*"), asked
        yield "ec2:CreateTags", arn("ec2", region, "volume/*"), {**asked, "ec2:CreateAction": "CreateVolume"}
    elif action == "CreateSnapshots":
        tags = {key: value for it in listed(p, "TagSpecification") for key, value in tags_in(it).items()}
        asked = {**{f"aws:RequestTag/{key}": value for key, value in tags.items()}, "aws:TagKeys": list(tags)}
        instance = p["InstanceSpecification.InstanceId"]
        yield "ec2:CreateSnapshots", arn("ec2", region, f"instance/{instance}"), tags_of(instance)
        yield "ec2:CreateSnapshots", arn("ec2", region, "volume/*"), {}
        yield "ec2:CreateSnapshots", arn("ec2", region, "snapshot/*", ""), asked
        yield "ec2:CreateTags", arn("ec2", region, "snapshot/*", ""), {**asked, "ec2:CreateAction": "CreateSnapshots"}
    elif action == "DeleteSnapshot":
        yield "ec2:DeleteSnapshot", arn("ec2", region, f"snapshot/{p['SnapshotId']}", ""), tags_of(p["SnapshotId"])
    elif action == "AttachVolume":
        for kind, it in (("instance", p["InstanceId"]), ("volume", p["VolumeId"])):
            yield "ec2:AttachVolume", arn("ec2", region, f"{kind}/{it}"), tags_of(it)
    elif action == "ModifyVolume":
        yield "ec2:ModifyVolume", arn("ec2", region, f"volume/{p['VolumeId']}"), tags_of(p["VolumeId"])
    elif action in ("CreateTags", "DeleteTags"):
        tags = tags_in(p)
        asked = {**{f"aws:RequestTag/{key}": value for key, value in tags.items()}, "aws:TagKeys": list(tags)}
        for it in listed(p, "ResourceId"):
            kind = "instance" if it.startswith("i-") else "volume" if it.startswith("vol-") else "other"
            yield f"ec2:{action}", arn("ec2", region, f"{kind}/{it}"), {**tags_of(it), **asked}
    else:
        yield f"ec2:{action}", "*", {}


def of_dynamodb(action, p, region, path):
    index = f"/index/{p['IndexName']}" if "IndexName" in p else ""
    item = p.get("Key") or p.get("Item")
    partition = item["pk"] if item else p.get("ExpressionAttributeValues", {}).get(":pk")
    keys = {"dynamodb:LeadingKeys": [partition["S"]]} if partition else {}
    for it in p.get("RequestItems") or [p["TableName"]]:
        yield f"dynamodb:{action}", arn("dynamodb", region, f"table/{it}{index}"), keys


def of_sqs(action, p, region, path):
    yield f"sqs:{action.replace('Batch', '')}", arn("sqs", region, p["QueueUrl"].rsplit("/", 1)[-1]), {}


def of_sns(action, p, region, path):
    yield f"sns:{action}", p.get("TopicArn", "*"), {}


def of_events(action, p, region, path):
    for it in p["Entries"]:
        keys = {"events:source": it["Source"], "events:detail-type": it["DetailType"]}
        yield "events:PutEvents", arn("events", region, f"event-bus/{it.get('EventBusName', 'default')}"), keys


def of_states(action, p, region, path):
    yield f"states:{action}", p.get("stateMachineArn") or p.get("executionArn") or "*", {}


def of_lambda(action, p, region, path):
    if "/account-settings" in path:
        yield "lambda:GetAccountSettings", "*", {}
        return
    name = unquote(path.split("/functions/")[1].split("/")[0])
    name = name if name.startswith("arn:") else arn("lambda", region, f"function:{name}")
    right = "GetFunctionConfiguration" if path.endswith("/configuration") else "InvokeFunction"
    yield f"lambda:{right}", name + (f":{p['Qualifier']}" if "Qualifier" in p else ""), {}


def of_s3(action, p, region, path):
    bucket, _, key = path.lstrip("/").partition("/")
    read = "s3:GetObjectVersion" if "versionId" in p else "s3:GetObject"
    of_object = {"GET": read, "HEAD": read, "PUT": "s3:PutObject", "DELETE": "s3:DeleteObject"}
    if key:
        yield of_object[action], f"arn:aws:s3:::{bucket}/{unquote(key)}", {}
    else:
        yield "s3:ListBucketVersions" if "versions" in p else "s3:ListBucket", f"arn:aws:s3:::{bucket}", {}


def of_keys(action, p, names, region):
    """
    Customer keys: Parameter Store uses them in the caller's name, and tells KMS which parameter it is about (KMS Developer Guide, "How
    AWS Systems Manager Parameter Store uses AWS KMS"). Its own key is in `rights.may_decrypt`.
    """
    from moto.ssm.models import ssm_backends

    def use(right, name, key):
        about = {"kms:EncryptionContext:PARAMETER_ARN": arn("ssm", region, f"parameter/{name.lstrip('/')}")}
        key = key if key.startswith("arn:") else arn("kms", region, f"key/{key}")
        return right, key, {"kms:ViaService": f"ssm.{region}.amazonaws.com", **about}

    if action == "PutParameter" and "KeyId" in p:
        yield use("kms:Encrypt", p["Name"], p["KeyId"])
    if p.get("WithDecryption"):
        store = ssm_backends[ACCOUNT][region]
        below = store._parameters.get_keys_beginning_with(p["Path"].rstrip("/") + "/", True) if "Path" in p else names
        for it in [store.get_parameter(name) for name in below]:
            if it and it.parameter_type == "SecureString" and it.keyid != "alias/aws/ssm":
                yield use("kms:Decrypt", it.name, it.keyid)


def of_ssm(action, p, region, path):
    if action == "SendCommand":
        yield "ssm:SendCommand", arn("ssm", region, f"document/{p['DocumentName']}"), {}
        for it in p.get("InstanceIds", []):
            yield "ssm:SendCommand", arn("ec2", region, f"instance/{it}"), tags_of(it, "ssm:resourceTag/")
        return
    names = p.get("Names") or [it for it in (p.get("Name"), p.get("Path")) if it]
    yield from of_keys(action, p, names, region)
    for it in names:
        account = "" if it.startswith("/aws/service/") else ACCOUNT
        yield f"ssm:{action}", arn("ssm", region, f"parameter/{it.lstrip('/')}", account), {}
    if not names:
        yield f"ssm:{action}", "*", {}


def of_cloudwatch(action, p, region, path):
    names = p.get("AlarmNames") if action == "DeleteAlarms" else [p["AlarmName"]] if "AlarmName" in p else []
    for it in names or listed(p, "AlarmNames.member"):
        yield f"cloudwatch:{action}", arn("cloudwatch", region, f"alarm:{it}"), {}
    if action == "DescribeAlarms":
        yield "cloudwatch:DescribeAlarms", "*", {}


def of_cloudformation(action, p, region, path):
    yield f"cloudformation:{action}", p.get("StackName", "*"), {}


def of_balancing(action, p, region, path):
    named = "TargetGroupArn" in p and action != "DescribeTargetHealth"
    yield f"elasticloadbalancing:{action}", p["TargetGroupArn"] if named else "*", {}


SERVICES = {
    "ec2": of_ec2,
    "dynamodb": of_dynamodb,
    "sqs": of_sqs,
    "sns": of_sns,
    "events": of_events,
    "states": of_states,
    "lambda": of_lambda,
    "s3": of_s3,
    "ssm": of_ssm,
    "monitoring": of_cloudwatch,
    "cloudwatch": of_cloudwatch,
    "cloudformation": of_cloudformation,
    "elasticloadbalancing": of_balancing,
}


def needs(service, action, p, region, path):
    """@returns triples of action, resource and condition keys."""
    if service in SERVICES:
        return list(SERVICES[service](action, p, region, path))
    return [(f"{service}:{action}", "*", {})]
