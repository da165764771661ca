# A cluster flavor and its role. docs/reference/iam.md lists the parameters of the other roles: manager, worker and client.

locals {
  cluster      = "registry"
  cluster_path = "arn:${data.aws_partition.current.partition}:ssm:${data.aws_region.current.region}:${data.aws_caller_identity.current.account_id}:parameter/holdfast/${module.holdfast.name}/${local.cluster}"
}

resource "aws_iam_role_policy" "etcd_member" {
  role = aws_iam_role.node["etcd"].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect   = "Allow"
        Action   = ["ssm:GetParameter", "ssm:GetParameters", "ssm:GetParametersByPath"]
        Resource = formatlist("${local.cluster_path}/%s", ["first", "cluster", "manager-token", "ids", "ids/*"])
      },
      {
        Effect   = "Allow"
        Action   = ["ssm:PutParameter"]
        Resource = formatlist("${local.cluster_path}/%s", ["first", "cluster", "manager-token", "ids/*"])
      },
      {
        # Without the condition on the parameter, a role that may read all parameters would decrypt every cluster's secrets.
        Effect   = "Allow"
        Action   = ["kms:Decrypt", "kms:Encrypt", "kms:GenerateDataKey"]
        Resource = "*"
        Condition = {
          StringEquals = { "kms:ViaService" = "ssm.${data.aws_region.current.region}.amazonaws.com" }
          StringLike   = { "kms:EncryptionContext:PARAMETER_ARN" = formatlist("${local.cluster_path}/%s", ["manager-token", "ids/*"]) }
        }
      },
    ]
  })
}

resource "aws_security_group" "etcd" {
  vpc_id = aws_vpc.this.id

  ingress {
    protocol  = "tcp"
    from_port = 2379
    to_port   = 2380
    self      = true
  }

  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

module "etcd" {
  source = "./node_modules/holdfast/terraform/group"
  count  = var.etcd ? 1 : 0

  control_plane = module.holdfast.control_plane
  id            = local.cluster
  on_delete     = "destroy"

  properties = {
    Allocation = { LogicalIDs = [for subnet in aws_subnet.public : cidrhost(subnet.cidr_block, 250)] }
    Instance = {
      Plugin = "aws/ec2-instance"
      Properties = {
        RunInstancesInput = {
          # Amazon Linux has no etcd package.
          ImageId            = "resolve:ssm:/aws/service/canonical/ubuntu/server/24.04/stable/current/amd64/hvm/ebs-gp3/ami-id"
          InstanceType       = "t3.small"
          IamInstanceProfile = { Arn = aws_iam_instance_profile.node["etcd"].arn }
          SecurityGroupIds   = [aws_security_group.etcd.id]
        }
        Subnets = aws_subnet.public[*].id
      }
    }
    Flavor = { Plugin = "etcd", Properties = { Cluster = local.cluster } }

    # A new member must stay healthy this long, so that a release that crashes late stops after one member.
    Updating = { Duration = "3m" }
  }

  depends_on = [aws_route_table_association.public, aws_iam_role_policy.agent, aws_iam_role_policy.etcd_member]
}
