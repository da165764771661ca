"""Custom resources: a function is started and answers to a signed URL."""

import json, time, uuid
from makers import Cancelled, Failed, made, texts


@made("Custom")
class Custom:
    BUCKET = "cloudformation-custom-resource-response-useast1"

    def ask(aws, kind, wanted, **more):
        """
        Starts the function and waits for what it puts at the signed URL.
        CloudFormation User Guide, "Custom resource request objects" and "Custom resource response objects".
        """
        aws.s3.create_bucket(Bucket=Custom.BUCKET)  # again without effect
        request = str(uuid.uuid4())
        url = aws.s3.generate_presigned_url(
            "put_object", Params={"Bucket": Custom.BUCKET, "Key": request}, ExpiresIn=7200
        )
        event = {
            "RequestType": kind,
            "ServiceToken": wanted["ServiceToken"],
            "ResponseURL": url,
            "StackId": aws.stack.id,
            "RequestId": request,
            "LogicalResourceId": aws.logical,
            "ResourceType": aws.kind,
            "ResourceProperties": texts(wanted),
            **more,
        }
        aws.lambda_.invoke(
            FunctionName=wanted["ServiceToken"], InvocationType="Event", Payload=json.dumps(event)
        )
        seconds = float(wanted.get("ServiceTimeout", 3600))
        end = time.time() + seconds
        while time.time() < end:
            if kind == "Create" and aws.stack.status == "UPDATE_ROLLBACK_IN_PROGRESS":
                raise Cancelled("Resource creation cancelled")
            try:
                answer = json.loads(aws.s3.get_object(Bucket=Custom.BUCKET, Key=request)["Body"].read())
                break
            except aws.s3.exceptions.NoSuchKey:
                time.sleep(0.2)
        else:
            raise Failed(f"no response from your custom resource within {seconds} seconds")
        for field in ("Status", "PhysicalResourceId", "StackId", "RequestId", "LogicalResourceId"):
            if not answer.get(field):
                raise Failed(f"Invalid response object: {field} is missing")
        if any(answer[field] != event[field] for field in ("StackId", "RequestId", "LogicalResourceId")):
            raise Failed("Invalid response object: it answers another request")
        if answer["Status"] != "SUCCESS":
            words = f"Message returned: {answer.get('Reason')}"
            raise Failed(f"Received response status [FAILED] from custom resource. {words}")
        return answer["PhysicalResourceId"], answer.get("Data") or {}

    def create(aws, wanted):
        return Custom.ask(aws, "Create", wanted)

    def update(aws, ref, wanted, old, attributes):
        return Custom.ask(
            aws,
            "Update",
            wanted,
            PhysicalResourceId=ref,
            OldResourceProperties=texts(old),
        )

    def delete(aws, ref, wanted):
        Custom.ask(aws, "Delete", wanted, PhysicalResourceId=ref)
