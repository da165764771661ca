"""What the makers of CloudFormation's resources share: clients, names, and the list of types."""

import datetime, random, string
import boto3
from botocore.config import Config

ACCOUNT, PARTITION = "123456789012", "aws"
endpoint = ""  # set by main.py


class Failed(Exception):
    """A resource could not be made, in the words that a stack's event shows."""


class Cancelled(Failed):
    """CloudFormation has stopped waiting for a resource's creation."""


class Aws(dict):
    """Clients of one region, made when first asked for."""

    def __init__(self, region):
        self.region = region

    def __missing__(self, service):
        s3 = {"s3": {"addressing_style": "path"}} if service == "s3" else {}
        self[service] = boto3.client(
            service,
            region_name=self.region,
            endpoint_url=endpoint,
            aws_access_key_id="cloudformation",
            aws_secret_access_key="x",
            config=Config(retries={"total_max_attempts": 1}, read_timeout=900, **s3),
        )
        return self[service]


class Call:
    """What a maker is given: clients (`aws.sqs`, `aws.lambda_`), names and the stack."""

    def __init__(self, stack, logical, kind):
        self.stack, self.logical, self.kind = stack, logical, kind

    def __getattr__(self, service):
        return self.stack.aws[service.rstrip("_")]

    def name(self, longest, lower=False):
        """As CloudFormation names: stack, logical id and 12 random characters, cut to fit."""
        letters = string.ascii_lowercase if lower else string.ascii_letters
        tail = "".join(random.choices(letters + string.digits, k=12))
        room = longest - 14
        stack = self.stack.name[: max(8, room - len(self.logical))]
        name = f"{stack}-{self.logical}"[:room].rstrip("-") + "-" + tail
        return name.lower() if lower else name


MAKERS = {}


def made(kind):
    """
    Registers a class of plain functions as the maker of a type: `create(aws, wanted)` and, where the type has them,
    `update(aws, ref, wanted, old, attributes)` and `delete(aws, ref, wanted)`. The first two return the physical id and
    the attributes. Without `update` every change is a replacement.
    """

    def keep(maker):
        MAKERS[kind] = maker
        return maker

    return keep


def maker_of(kind):
    if kind.startswith("Custom::") or kind == "AWS::CloudFormation::CustomResource":
        return MAKERS["Custom"]
    if kind not in MAKERS:
        raise Failed(f"resource type {kind} is not known to this CloudFormation: add it to test/moto/server")
    return MAKERS[kind]


def only(properties, *known):
    """A property that no maker looks at would be lost without a word."""
    unknown = set(properties) - set(known)
    if unknown:
        raise Failed(f"properties {sorted(unknown)} are not known to this CloudFormation")


def arn(service, region, rest):
    return f"arn:{PARTITION}:{service}:{region}:{ACCOUNT}:{rest}"


def now():
    return datetime.datetime.now(datetime.timezone.utc)


def text(value):
    """A value as CloudFormation writes it where text is wanted."""
    if isinstance(value, bool):
        return "true" if value else "false"
    return ",".join(map(str, value)) if isinstance(value, list) else str(value)


def texts(value):
    """All values within as text: what custom resources and environments get."""
    if isinstance(value, dict):
        return {key: texts(inner) for key, inner in value.items()}
    return [texts(inner) for inner in value] if isinstance(value, list) else text(value)


def lower(value):
    """Keys with a small first letter, as some APIs spell what CloudFormation writes with a capital."""
    if isinstance(value, dict):
        return {key[0].lower() + key[1:]: lower(inner) for key, inner in value.items()}
    return [lower(inner) for inner in value] if isinstance(value, list) else value
