# needs: node.sh
# This folder holds the node's certificate, the shared client certificate and the CA's. An unencrypted cluster has none of them.
Tls=/var/lib/holdfast/tls

# encryption STEP: succeeds if this node has reached STEP. The steps are `allowed`, `preferred` and `required`, in this order.
encryption() { [ -e "$Tls/$1" ]; }

# lasts FILE DAYS: succeeds if the certificate is valid for DAYS more days. Skips the system's CAs, which take four times as long
# to load as everything else.
lasts() { SSL_CERT_FILE=/dev/null openssl x509 -in "$1" -noout -checkend "$(($2 * 86400))" >/dev/null 2>&1; }

# tell_end FILE NAME: reports the certificate to the control plane, if it exists and expires within 14 days.
tell_end() {
  [ ! -e "$1" ] || lasts "$1" 14 || say "certificate $2 ends $(date -u -d "$(openssl x509 -in "$1" -noout -enddate | cut -d = -f 2)" +%FT%TZ)"
}

# tell_ends: does so for the certificates in $Tls.
tell_ends() {
  local file
  for file in "$Tls"/*.crt; do tell_end "$file" "${file##*/}"; done
}
