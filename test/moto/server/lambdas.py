"""Functions and what calls them, as CloudFormation makes them."""

import json
from makers import Failed, made, only, texts


@made("AWS::Lambda::Function")
class Function:
    KNOWN = (
        "Architectures",
        "Description",
        "Environment",
        "Handler",
        "LoggingConfig",
        "MemorySize",
        "Role",
        "Runtime",
        "Timeout",
        "VpcConfig",
        "Tags",
        "TracingConfig",
    )

    def create(aws, wanted):
        only(wanted, "FunctionName", "Code", "RecursiveLoop", *Function.KNOWN)
        name = wanted.get("FunctionName") or aws.name(64)
        Function.fits(wanted)
        answer = aws.lambda_.create_function(FunctionName=name, Code=wanted["Code"], **Function.settings(wanted))
        return name, {"Arn": answer["FunctionArn"]}

    def update(aws, ref, wanted, old, attributes):
        if wanted.get("FunctionName", ref) != ref:
            return Function.create(aws, wanted)
        Function.fits(wanted)
        if wanted["Code"] != old["Code"]:
            aws.lambda_.update_function_code(FunctionName=ref, **wanted["Code"])
        aws.lambda_.update_function_configuration(
            FunctionName=ref,
            **{k: v for k, v in Function.settings(wanted).items() if k != "Architectures"},
        )
        return ref, attributes

    def settings(wanted):
        """A `Ref` to a parameter of type Number is a string, which CloudFormation converts to the property's type."""
        given = {k: v for k, v in wanted.items() if k in Function.KNOWN and k != "Tags"}
        return {**given, "Timeout": int(wanted.get("Timeout", 3)), "MemorySize": int(wanted.get("MemorySize", 128))}

    def fits(wanted):
        """Lambda counts the variables as JSON, which its message shows: "exceeded the 4KB limit. String measured: {…}"."""
        variables = texts(wanted.get("Environment", {}).get("Variables", {}))
        size = len(json.dumps(variables, separators=(",", ":"), ensure_ascii=False).encode())
        if size > 4096:
            raise Failed(f"the environment variables you have provided exceeded the 4KB limit: {size}")

    def delete(aws, ref, wanted):
        aws.lambda_.delete_function(FunctionName=ref)


@made("AWS::Lambda::Version")
class Version:
    def create(aws, wanted):
        only(wanted, "FunctionName", "Description", "CodeSha256")
        answer = aws.lambda_.publish_version(FunctionName=wanted["FunctionName"])
        return answer["FunctionArn"], {"Version": answer["Version"], "FunctionArn": answer["FunctionArn"]}

    def delete(aws, ref, wanted):
        try:
            aws.lambda_.delete_function(
                FunctionName=wanted["FunctionName"], Qualifier=ref.rsplit(":", 1)[1]
            )
        except Exception as error:
            if "ResourceNotFound" not in str(error):
                raise


@made("AWS::Lambda::Alias")
class Alias:
    def create(aws, wanted):
        only(wanted, "FunctionName", "FunctionVersion", "Name", "Description")
        answer = aws.lambda_.create_alias(**wanted)
        return answer["AliasArn"], {"AliasArn": answer["AliasArn"]}

    def update(aws, ref, wanted, old, attributes):
        if (wanted["Name"], wanted["FunctionName"]) != (old["Name"], old["FunctionName"]):
            return Alias.create(aws, wanted)
        aws.lambda_.update_alias(**wanted)
        return ref, attributes

    def delete(aws, ref, wanted):
        aws.lambda_.delete_alias(FunctionName=wanted["FunctionName"], Name=wanted["Name"])


@made("AWS::Lambda::Permission")
class Permission:
    def create(aws, wanted):
        ref = aws.name(100)
        aws.lambda_.add_permission(StatementId=ref, **wanted)
        return ref, {"Id": ref}

    def delete(aws, ref, wanted):
        aws.lambda_.remove_permission(FunctionName=wanted["FunctionName"], StatementId=ref)


@made("AWS::Lambda::EventInvokeConfig")
class EventInvokeConfig:
    def create(aws, wanted):
        aws.lambda_.put_function_event_invoke_config(**wanted)
        return aws.name(100), {}

    def update(aws, ref, wanted, old, attributes):
        aws.lambda_.put_function_event_invoke_config(**wanted)
        return ref, attributes

    def delete(aws, ref, wanted):
        aws.lambda_.delete_function_event_invoke_config(
            FunctionName=wanted["FunctionName"], Qualifier=wanted["Qualifier"]
        )


@made("AWS::Lambda::EventSourceMapping")
class EventSourceMapping:
    def create(aws, wanted):
        ref = aws.lambda_.create_event_source_mapping(**wanted)["UUID"]
        return ref, {"Id": ref}

    def update(aws, ref, wanted, old, attributes):
        if wanted["EventSourceArn"] != old["EventSourceArn"]:
            return EventSourceMapping.create(aws, wanted)
        more = {key: value for key, value in wanted.items() if key not in ("EventSourceArn", "Tags")}
        aws.lambda_.update_event_source_mapping(UUID=ref, **more)
        return ref, attributes

    def delete(aws, ref, wanted):
        aws.lambda_.delete_event_source_mapping(UUID=ref)
