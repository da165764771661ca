# A pet with a volume, and its snapshots. The same policy serves a cluster with `Quorum: leader`.

locals {
  # A policy selects by a single tag, and none of Holdfast's own names both the stack and the group.
  snapshot_tag = { Snapshots = "${module.holdfast.name}-journal" }
}

module "journal" {
  source = "./node_modules/holdfast/terraform/group"
  count  = var.snapshots ? 1 : 0

  control_plane = module.holdfast.control_plane
  id            = "journal"
  on_delete     = "destroy"

  properties = {
    Allocation = { LogicalIDs = ["journal-1"] }
    Tags       = local.snapshot_tag
    Instance = {
      Plugin = "aws/ec2-instance"
      Properties = {
        RunInstancesInput = {
          ImageId      = "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
          InstanceType = "t3.micro"
        }
        Subnets = aws_subnet.public[*].id
        Volumes = { data = { Mount = "/data", Ebs = { VolumeSize = 20 } } }
      }
    }
    Flavor = { Plugin = "vanilla", Properties = { Init = ["#!/bin/sh", "date >>/data/launches"] } }
  }

  depends_on = [aws_route_table_association.public]
}

resource "aws_iam_role" "snapshots" {
  count = var.snapshots ? 1 : 0

  name_prefix = "snapshots-"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "dlm.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy_attachment" "snapshots" {
  count = var.snapshots ? 1 : 0

  role       = aws_iam_role.snapshots[0].name
  policy_arn = "arn:${data.aws_partition.current.partition}:iam::aws:policy/service-role/AWSDataLifecycleManagerServiceRole"
}

resource "aws_dlm_lifecycle_policy" "journal" {
  count = var.snapshots ? 1 : 0

  description        = "Volumes of the group journal"
  execution_role_arn = aws_iam_role.snapshots[0].arn

  policy_details {
    # Root disks and unused volumes carry the tag too. Selecting instances leaves both out, and takes a member's volumes as one set.
    resource_types = ["INSTANCE"]
    target_tags    = local.snapshot_tag

    parameters {
      exclude_boot_volume = true
    }

    schedule {
      name = "Every 6 hours"
      # The tags say which logical ID and volume a snapshot belongs to.
      copy_tags = true

      create_rule {
        interval      = 6
        interval_unit = "HOURS"
      }

      # The last snapshots of a terminated instance stay until you delete them. With `count`, all of them would.
      retain_rule {
        interval      = 14
        interval_unit = "DAYS"
      }
    }
  }
}
