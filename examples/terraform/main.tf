# Two web servers with their own role, behind a load balancer. docs/start/terraform.md has the commands.

module "holdfast" {
  source = "./node_modules/holdfast/terraform/control-plane"

  bucket         = var.bucket
  node_role_arns = [aws_iam_role.node["web"].arn, aws_iam_role.node["etcd"].arn]
  allow_destroy  = true
}

module "web" {
  source = "./node_modules/holdfast/terraform/group"

  control_plane = module.holdfast.control_plane
  id            = "web"
  on_delete     = "destroy"

  properties = {
    Allocation = { Size = 2 }
    Instance = {
      Plugin = "aws/ec2-instance"
      Properties = {
        RunInstancesInput = {
          ImageId            = "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
          InstanceType       = "t3.micro"
          IamInstanceProfile = { Arn = aws_iam_instance_profile.node["web"].arn }
          SecurityGroupIds   = [aws_security_group.web.id]
        }
        Subnets         = aws_subnet.public[*].id
        TargetGroupARNs = [aws_lb_target_group.web.arn]
      }
    }
    Repair = { Rebalance = true }
    Flavor = {
      Plugin = "vanilla"
      Properties = {
        Init = [
          "#!/bin/bash",
          "until dnf install -y nginx; do sleep 5; done",
          "base64 -d <<<${base64encode(var.greeting)} >/usr/share/nginx/html/index.html",
          "systemctl enable --now nginx",
        ]
      }
    }
  }

  # Instances become healthy only with these, and the properties refer to none of them.
  depends_on = [aws_lb_listener.web, aws_route_table_association.public, aws_iam_role_policy.agent]
}

output "url" {
  description = "The address of the web servers."
  value       = "http://${aws_lb.web.dns_name}"
}
