# Holdfast validates the properties and plans the commit. The alias "read" can change nothing.
data "aws_lambda_invocation" "dry_run" {
  function_name = var.control_plane.api_function
  qualifier     = "read"

  input = jsonencode({
    jsonrpc = "2.0"
    id      = 1
    method  = "Group.CommitGroup"
    params  = { Spec = { ID = var.id, Properties = local.properties }, Pretend = true }
  })

  lifecycle {
    postcondition {
      condition = can(jsondecode(self.result).result.Changed)
      error_message = "Holdfast refused group \"${var.id}\":\n${try(
        join("\n", [for issue in jsondecode(self.result).error.data.issues : "${issue.path}: ${issue.message}"]),
        jsondecode(self.result).error.message,
        self.result,
      )}"
    }

    postcondition {
      condition     = try(jsondecode(self.result).result.Destroys, 0) == 0 || try(contains(var.properties.Allow, "shrink"), false)
      error_message = "Group \"${var.id}\" would terminate more instances at once than its budget allows (none with MaxUnavailable = 0). Add Allow = [\"shrink\"] to its properties, or shrink it in steps.\n${try(jsondecode(self.result).result.Plan, "")}"
    }

    postcondition {
      condition     = !can(jsondecode(self.result).result.StackRefusal)
      error_message = "Holdfast would refuse group \"${var.id}\":\n${try(jsondecode(self.result).result.StackRefusal, "")}"
    }

    postcondition {
      condition     = !can(jsondecode(self.result).result.Question) || try(contains(var.properties.Allow, "shrink"), false)
      error_message = "Group \"${var.id}\" needs Allow = [\"shrink\"] in its properties.\n${try(jsondecode(self.result).result.Question, "")}"
    }
  }
}

locals {
  # A failed postcondition is only a warning during a destroy, which must then go on.
  dry_run = lookup(jsondecode(data.aws_lambda_invocation.dry_run.result), "result", { Changed = false, Plan = "" })

  # A stack's name has up to 128 letters, digits and hyphens. The hash keeps IDs such as "a.b" and "a_b" apart.
  stack_name = "${var.control_plane.name}-group-${substr(replace(var.id, "/[._]/", "-"), 0, 29)}-${substr(sha256("${var.control_plane.name}/${var.id}"), 0, 16)}"

  # The plan of a destroy shows the template, so the template says what happens. CloudFormation ignores a change of the Description
  # alone, but not one of a resource's Metadata (User Guide, "Description" and "Update your stack template").
  deletion = var.on_delete == "destroy" ? "Deleting this stack terminates the group's instances." : "Deleting this stack leaves the group's instances running."

  template = jsonencode({
    Description = "Holdfast group ${var.id}. ${local.deletion}"
    Parameters = {
      Plan     = { Type = "String", Default = "" }
      Revision = { Type = "String", Default = "" }
    }
    Resources = {
      Group = {
        Type     = "Custom::HoldfastGroup"
        Metadata = { Deletion = local.deletion }
        Properties = {
          ServiceToken   = var.control_plane.service_token
          ServiceTimeout = "3480"
          GroupId        = var.id
          Properties     = local.escaped_properties
          Revision       = { Ref = "Revision" }
          Wait           = tostring(var.wait)
          TimeoutSeconds = "3300"
          OnDelete       = var.on_delete
        }
      }
    }
  })
}

resource "aws_cloudformation_stack" "this" {
  name          = local.stack_name
  template_body = local.template
  tags          = var.tags

  # A new Revision makes CloudFormation commit even if the properties are the same, which repairs drift. With null, the provider
  # keeps the stored parameters. So the stack changes exactly when a commit would change the group, whatever its revision number is.
  # Plan has the time too, because Terraform would hide a plan that reads like the previous one.
  parameters = local.dry_run.Changed ? { Plan = "${local.printable_plan}\nPlanned at ${plantimestamp()}", Revision = plantimestamp() } : null

  # CloudFormation waits up to an hour for a rollout, and another for its rollback.
  timeouts {
    create = "120m"
    update = "120m"
    delete = "60m"
  }

  lifecycle {
    precondition {
      condition     = var.on_delete != "destroy" || var.control_plane.allow_destroy
      error_message = "Group \"${var.id}\" has on_delete = \"destroy\", but control plane \"${var.control_plane.name}\" may not destroy groups. Set its allow_destroy = true."
    }

    # CloudFormation API Reference, CreateStack, TemplateBody.
    precondition {
      condition     = length(local.template) <= 51200
      error_message = "The properties of group \"${var.id}\" exceed the 51,200 bytes of a CloudFormation template. Move long scripts into the image or a bucket."
    }
  }
}
