variable "name" {
  description = "Name of the stack and the control plane. Do not change it: a new control plane does not know the groups of the old one."
  type        = string
  default     = "Holdfast"
  nullable    = false

  validation {
    condition     = can(regex("^[A-Za-z][A-Za-z0-9-]{0,74}$", var.name)) && !can(regex("^(?i)aws([^-]|$)", var.name))
    error_message = "Use up to 75 letters, digits and hyphens. Start with a letter, but not with \"aws\"."
  }
}

variable "bucket" {
  description = "Name of an S3 bucket in the provider's region, for the template and the code of the functions."
  type        = string
  nullable    = false
}

variable "node_role_arns" {
  description = "ARNs of the IAM roles that groups may give to their instances."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for value in var.node_role_arns : can(regex("^(arn:[^:]+:iam::[0-9]+:role/.+)$", value))])
    error_message = "Each value must be the ARN of a role, not of an instance profile. Got: ${jsonencode(var.node_role_arns)}."
  }
}

variable "volume_key_arns" {
  description = "ARNs of the KMS keys (not aliases) that encrypt volumes and images."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for value in var.volume_key_arns : can(regex("^(arn:[^:]+:kms:[^:]+:[0-9]+:key/.+)$", value))])
    error_message = "Each value must be the ARN of a key, not its ID or alias. Got: ${jsonencode(var.volume_key_arns)}."
  }
}

variable "scaling_queue_arns" {
  description = "ARNs of the SQS queues that groups may name in Scaling.Track."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for value in var.scaling_queue_arns : can(regex("^(arn:[^:]+:sqs:.+)$", value))])
    error_message = "Each value must be the ARN of a queue, not its URL. Got: ${jsonencode(var.scaling_queue_arns)}."
  }
}

variable "hook_function_arns" {
  description = "ARNs of the Lambda functions that groups may name in Hooks."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for value in var.hook_function_arns : can(regex("^(arn:[^:]+:lambda:[^:]+:[0-9]+:function:.+)$", value))])
    error_message = "Each value must be the ARN of a function, not its name. Got: ${jsonencode(var.hook_function_arns)}."
  }
}

variable "network_interface_ids" {
  description = "IDs of the network interfaces that instances may be launched on, or * for all."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for value in var.network_interface_ids : can(regex("^(eni-[0-9a-f]+|[*])$", value))])
    error_message = "Each value must be an ID such as eni-0123abcd, or *. Got: ${jsonencode(var.network_interface_ids)}."
  }
}

variable "image_parameter_arns" {
  description = "ARNs of your own SSM parameters that image aliases may name."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for value in var.image_parameter_arns : can(regex("^(arn:[^:]+:ssm:[^:]+:[0-9]+:parameter/.+)$", value))])
    error_message = "Each value must be the ARN of a parameter, not its name. Got: ${jsonencode(var.image_parameter_arns)}."
  }
}

variable "permissions_boundary_arn" {
  description = "ARN of the managed policy to set as the permissions boundary of every role."
  type        = string
  default     = ""
  nullable    = false
}

variable "commit_memory_size" {
  description = "Megabytes of the two functions that commit. Some new accounts refuse more than the default."
  type        = number
  default     = 512
  nullable    = false

  validation {
    condition     = var.commit_memory_size >= 512 && var.commit_memory_size <= 10240 && floor(var.commit_memory_size) == var.commit_memory_size
    error_message = "Give whole megabytes from 512 to 10240. Got: ${var.commit_memory_size}."
  }
}

variable "allow_destroy" {
  description = "Whether groups may set on_delete to \"destroy\"."
  type        = bool
  default     = false
  nullable    = false
}

variable "tags" {
  description = "Tags of the stack and its resources. Instances do not get them."
  type        = map(string)
  default     = null
}
