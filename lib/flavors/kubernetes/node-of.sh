# needs: ../node/lookup.sh ../node/secret.sh
# Shared by the boot script and the documents. Needs `Path`, the prefix of the cluster's parameters.

Done=/var/lib/holdfast/kubernetes
# This file exists from a failed kubeadm run until the reset after it.
Failed=$Done-failed
EtcdData=/var/lib/etcd/member
Pki=/etc/kubernetes/pki

# kube ARGUMENTS...: runs kubectl on this node's API server, which reads through etcd's quorum.
kube() { timeout "${Moment:-8}" kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$Address:6443" --request-timeout=4s "$@"; }

# etcd ARGUMENTS...: runs etcdctl in kubeadm's etcd container. Member ids are hexadecimal in its plain output. It uses ctr, which
# comes with containerd: from 1.32 on, kubeadm's package does not install crictl.
etcd() {
  local running container
  running=$(timeout 5 ctr -n k8s.io task ls | awk '$3 == "RUNNING" { print $1 }')
  container=$(timeout 5 ctr -n k8s.io container ls -q 'labels."io.kubernetes.pod.namespace"==kube-system,labels."io.kubernetes.container.name"==etcd' | grep -xF -m 1 "$running")
  [ -n "$container" ] || return
  timeout 8 ctr -n k8s.io task exec --exec-id "holdfast-$BASHPID-$RANDOM" "$container" etcdctl --command-timeout=3s --endpoints="${Endpoints:-https://127.0.0.1:2379}" --cacert="$Pki/etcd/ca.crt" --cert="$Pki/etcd/healthcheck-client.crt" --key="$Pki/etcd/healthcheck-client.key" "$@" </dev/null
}

# private FILE: writes standard input to a file that only its owner can read.
private() { (umask 077 && cat >"$1"); }

# masked: redacts bootstrap tokens and certificate keys.
masked() { sed -E 's/[a-z0-9]{6}\.[a-z0-9]{16}/(token)/g; s/[0-9a-f]{64}/(key)/g'; }

# renew [KEY]: creates a bootstrap token for a day, and uploads the control plane's certificates for two hours, encrypted with
# KEY, else the stored key or a new one. Publishes the token and key for joining nodes.
renew() {
  local token hash key config=/run/holdfast-kubernetes-certs
  read -r _ _ key < <(lookup "$Path/manager-token")
  key=${1:-${key:-$(openssl rand -hex 32)}}
  hash=$(openssl x509 -pubkey -noout -in "$Pki/ca.crt" | openssl pkey -pubin -outform der | openssl dgst -sha256 -r | cut -d ' ' -f 1)
  token=$(kubeadm token create --ttl 24h --description holdfast) && [ -n "$hash" ] || return
  private "$config" <<CONFIG
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
certificateKey: $key
localAPIEndpoint:
  advertiseAddress: $Address
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
CONFIG
  timeout 60 kubeadm init phase upload-certs --upload-certs --skip-certificate-key-print --config "$config" 2>&1 | masked
  [ "${PIPESTATUS[0]}" = 0 ] && put_secret "$Path/worker-token" "$token sha256:$hash" && put_secret "$Path/manager-token" "$token sha256:$hash $key"
  local result=$?
  rm -f "$config"
  return "$result"
}
