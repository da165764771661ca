data "aws_partition" "current" {}

data "aws_region" "current" {}

locals {
  # The template and the functions' zip files, each named by its content.
  folder   = "${path.module}/../../dist/terraform"
  template = one(fileset(local.folder, "template-*.json"))
}

resource "aws_s3_object" "file" {
  for_each = fileset(local.folder, "*.{json,zip}")

  bucket = var.bucket
  key    = "holdfast-code/${var.name}/${each.key}"
  source = "${local.folder}/${each.key}"

  # An object takes only ten tags.
  override_provider {
    default_tags {
      tags = {}
    }
  }

  # The previous release's files stay until the stack is updated, because a rollback needs them.
  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_cloudformation_stack" "this" {
  name         = var.name
  template_url = "https://s3.${data.aws_region.current.region}.${data.aws_partition.current.dns_suffix}/${var.bucket}/${aws_s3_object.file[local.template].key}"
  capabilities = ["CAPABILITY_IAM"]
  tags         = var.tags

  parameters = {
    Bucket                 = var.bucket
    NodeRoleArns           = join(",", var.node_role_arns)
    VolumeKeyArns          = join(",", var.volume_key_arns)
    ScalingQueueArns       = join(",", var.scaling_queue_arns)
    HookFunctionArns       = join(",", var.hook_function_arns)
    NetworkInterfaceIds    = join(",", var.network_interface_ids)
    ImageParameterArns     = join(",", var.image_parameter_arns)
    PermissionsBoundaryArn = var.permissions_boundary_arn
    CommitMemorySize       = var.commit_memory_size
    AllowDestroy           = var.allow_destroy

    # The provider saves template_url even if the update fails, but reads parameters back. So the next plan offers the upgrade again.
    Build = local.template
  }

  lifecycle {
    precondition {
      condition     = local.template != null
      error_message = "${local.folder} has no template. Use the module from the installed package, or run \"npm run build\" in the checkout."
    }
  }
}
