# needs: ../node/node.sh node-of.sh speak.sh
# kubernetes-rotate: replaces the bootstrap tokens and the certificate key. The old ones become invalid immediately.

speak
kube -n kube-system delete secret --field-selector type=bootstrap.kubernetes.io/token >&2 || { say "cannot delete the tokens"; exit 1; }
retry 60 renew "$(openssl rand -hex 32)" >&2 || { say "cannot renew the tokens"; exit 1; }
