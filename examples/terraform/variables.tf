variable "bucket" {
  description = "An existing S3 bucket in the same region, for the code of the control plane."
  type        = string
}

variable "greeting" {
  description = "The text that the web servers return. A change replaces them by a rolling update."
  type        = string
  default     = "Hello"
}

variable "etcd" {
  description = "Whether to run an etcd cluster of three, too. It needs 6 more vCPUs."
  type        = bool
  default     = false
}
