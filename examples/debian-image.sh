#!/usr/bin/env bash
# Builds an AMI of Debian 13 for x86 with the SSM agent, and prints its ID. It needs the AWS CLI.
#
#   bash debian-image.sh                 with only the agent, if instances must not download it at boot
#   bash debian-image.sh nomad           for nomad.yaml
#   bash debian-image.sh vault           for vault.yaml
#   bash debian-image.sh opensearch      for opensearch.yaml
#   bash debian-image.sh kubernetes      for kubernetes.yaml, with the newest release
#   bash debian-image.sh kubernetes 1.35 with that minor version: name it for a cluster that exists
#   bash debian-image.sh ./install.sh    with your own software; the script runs as root
#
# It runs a t3.small for some minutes, in the default VPC or in the subnet SUBNET, which must reach the internet.
# The image's snapshot is billed until you delete it.
set -euo pipefail

hashicorp() {
  curl -fsSL https://apt.releases.hashicorp.com/gpg -o /etc/apt/keyrings/hashicorp.asc
  echo 'deb [signed-by=/etc/apt/keyrings/hashicorp.asc] https://apt.releases.hashicorp.com trixie main' >/etc/apt/sources.list.d/hashicorp.list
  apt-get update
  apt-get install -y "$1" jq
}

opensearch() {
  # The minimal distribution has a JDK, and no security plugin.
  local version=${1:-3.5.0}
  apt-get install -y jq
  mkdir /opt/opensearch
  curl -fsSL "https://artifacts.opensearch.org/releases/core/opensearch/$version/opensearch-min-$version-linux-x64.tar.gz" -o /tmp/opensearch.tgz
  tar -xzf /tmp/opensearch.tgz -C /opt/opensearch --strip-components 1 --no-same-owner
  echo vm.max_map_count=262144 >/etc/sysctl.d/opensearch.conf
}

kubernetes() {
  # The signing key of a version that is no longer maintained can expire.
  local minor=${1:-$(curl -fsSL https://dl.k8s.io/release/stable.txt | cut -d . -f 1,2)}
  local source=https://pkgs.k8s.io/core:/stable:/v${minor#v}/deb/
  curl -fsSL "${source}Release.key" -o /etc/apt/keyrings/kubernetes.asc
  echo "deb [signed-by=/etc/apt/keyrings/kubernetes.asc] $source /" >/etc/apt/sources.list.d/kubernetes.list
  apt-get update
  apt-get install -y containerd kubelet kubeadm kubectl
  curl -fsSL https://github.com/flannel-io/flannel/releases/latest/download/kube-flannel.yml --create-dirs -o /opt/kubernetes/network.yaml
}

case ${1-} in
'') software=true ;;
nomad | vault) software="$(declare -f hashicorp); hashicorp $1" ;;
opensearch | kubernetes) software="$(declare -f "$1"); $*" ;;
*) software=$(cat -- "$1") ;;
esac

# The instance stops itself only if every step has succeeded.
setup="#!/bin/bash
set -e
export DEBIAN_FRONTEND=noninteractive
curl -fsSL --retry 5 https://s3.amazonaws.com/ec2-downloads-windows/SSMAgent/latest/debian_amd64/amazon-ssm-agent.deb -o /tmp/agent.deb
apt-get update
apt-get install -y /tmp/agent.deb
systemctl enable amazon-ssm-agent
(
$software
)
cloud-init clean --machine-id
poweroff"

instance=$(aws ec2 run-instances --image-id resolve:ssm:/aws/service/debian/release/13/latest/amd64 --instance-type t3.small \
  ${SUBNET:+--subnet-id "$SUBNET"} --user-data "$setup" --query 'Instances[0].InstanceId' --output text)
trap 'aws ec2 terminate-instances --instance-ids "$instance" >/dev/null' EXIT

# The waiter for `stopped` fails on an instance that is still pending.
aws ec2 wait instance-running --instance-ids "$instance"
if ! aws ec2 wait instance-stopped --instance-ids "$instance"; then
  aws ec2 get-console-output --instance-id "$instance" --latest --output text | tail -n 40 >&2
  echo "the setup of $instance did not finish; its last output is above" >&2
  exit 1
fi
image=$(aws ec2 create-image --instance-id "$instance" --name "holdfast-debian-13-$instance" --query ImageId --output text)
echo "$image"
aws ec2 wait image-available --image-ids "$image"
