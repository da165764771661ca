output "control_plane" {
  description = "The value for the control_plane variable of the group module."
  value = {
    # The stack's outputs are unknown while an update is planned. An unknown name would replace the stack of every group.
    name          = var.name
    allow_destroy = var.allow_destroy
    api_function  = aws_cloudformation_stack.this.outputs["GroupApiFunction"]
    service_token = aws_cloudformation_stack.this.outputs["GroupServiceToken"]
  }
}

output "name" {
  description = "Name of the stack, for \"holdfast --stack\"."
  value       = var.name
}

output "api_alias_arns" {
  description = "ARNs of the aliases of the group API: read, commit, destroy and hooks. Grant lambda:InvokeFunction on them."
  value = {
    read    = aws_cloudformation_stack.this.outputs["GroupApiReadAlias"]
    commit  = aws_cloudformation_stack.this.outputs["GroupApiCommitAlias"]
    destroy = aws_cloudformation_stack.this.outputs["GroupApiDestroyAlias"]
    hooks   = aws_cloudformation_stack.this.outputs["GroupApiHooksAlias"]
  }
}

output "alarm_topic_arn" {
  description = "ARN of the SNS topic that receives alarms."
  value       = aws_cloudformation_stack.this.outputs["AlarmTopic"]
}

output "secrets_key_arn" {
  description = "ARN of the KMS key that encrypts the secrets of clusters. It outlives the stack, and is null until an older stack is upgraded."
  value       = try(aws_cloudformation_stack.this.outputs["SecretsKey"], null)
}

output "config_bucket" {
  description = "Name of the config bucket."
  value       = aws_cloudformation_stack.this.outputs["ConfigBucket"]
}
