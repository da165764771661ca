# needs: node.sh certificates.sh lookup.sh
# Issues the certificates of a cluster's members and clients from one CA. The parameters under `ids` hold `ca.key`, `ca.crt`, and
# the `client.key` and `client.crt` that clients share. Settings: Path, Address, Encryption, and Owner, the user that reads the
# files in $Tls.

# privately COMMAND...: runs COMMAND in a temporary folder in memory, so that the CA's key never reaches a disk.
privately() (
  umask 077
  # `cd ''` would stay in the current directory, which the trap would then delete.
  folder=$(mktemp -d /run/holdfast.XXXXXX) && cd "$folder" || exit
  trap 'rm -rf "$PWD"' EXIT
  MetadataToken=$(metadata_token)
  "$@"
)

# pem FILE: writes the parameter of that name to FILE, unless FILE exists. Returns 3 if there is no such parameter, 1 on other errors.
pem() {
  local value line='\n'
  [ ! -s "$1" ] || return 0
  value=$(lookup "$Path/ids/$1") && echo "${value//"$line"/$'\n'}" >"$1"
}

# text FILE: prints FILE with its line breaks escaped for a JSON string.
text() {
  local value line='\n'
  value=$(<"$1")
  printf %s "${value//$'\n'/"$line"}"
}

# share FILE [String]: creates a parameter from FILE, a SecureString by default. If the parameter exists, its value replaces FILE.
share() {
  create_parameter "$Path/ids/$1" "$(text "$1")" "${2:-SecureString\",\"KeyId\":\"${SecretsKey-}}"
  case $? in 0) ;; 3) rm "$1" && pem "$1" ;; *) return 1 ;; esac
}

has_openssl() { command -v openssl || apt-get install -y -q openssl || dnf install -y -q openssl; } >/dev/null

new_key() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1"; }

request() {
  local config=$'[req]\ndistinguished_name=n\nx509_extensions=ca\n[n]\n[ca]\nbasicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign,cRLSign\nsubjectKeyIdentifier=hash'
  openssl req -new -config <(echo "$config") "$@"
}

# make_ca: creates the cluster's CA. An existing CA is kept, including one that the user supplied.
make_ca() {
  pem ca.crt
  case $? in 0) return ;; 3) ;; *) return 1 ;; esac
  pem ca.key || { new_key ca.key && share ca.key; } || return
  request -x509 -key ca.key -days 10950 -subj "/CN=CA of $(cluster_name)" -out ca.crt && share ca.crt String
}

# A certificate's common name has at most 64 characters. MariaDB refuses a state transfer to a name with a space.
cluster_name() { local name=${Path##*/}; echo "${name:0:50}"; }
member_name() { echo "member-of-$(cluster_name)"; }

# sign NAME SUBJECT EXTENSION...: issues NAME.crt for NAME.key. It is valid for 90 days, or until the CA expires if that is sooner.
sign() {
  local days
  days=$((($(date -d "$(openssl x509 -in ca.crt -noout -enddate | cut -d = -f 2)" +%s) - $(date +%s)) / 86400))
  days=$((days > 90 ? 90 : days < 1 ? 1 : days))
  request -key "$1.key" -subj "/CN=$2" | openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial "0x$(openssl rand -hex 16)" -days "$days" -out "$1.crt" -extfile <(printf '%s\n' basicConstraints=CA:false keyUsage=digitalSignature "${@:3}") 2>/dev/null
}

# sign_own NAME: issues NAME.crt for this node's key.
sign_own() { cp "$Tls/own.key" "$1.key" && sign "$1" "$(member_name)" "subjectAltName=IP:$Address,IP:127.0.0.1" extendedKeyUsage=serverAuth,clientAuth; }

# certify: issues this node's certificate if it is missing or expires within 60 days. A running server trusts only the CA that it
# started with, so a certificate from another CA is never installed.
certify() { lasts "$Tls/own.crt" 60 || { pem ca.key && pem ca.crt && sign_own own && keep own.crt; }; }

# certify_clients: issues the shared client certificate, by the same rules as `certify`.
certify_clients() {
  pem client.crt
  case $? in 0 | 3) ;; *) return 1 ;; esac
  if ! lasts client.crt 60; then
    pem ca.key && pem ca.crt && { pem client.key || { new_key client.key && share client.key; }; } && sign client client extendedKeyUsage=clientAuth && openssl verify -CAfile "$Tls/ca.crt" client.crt >/dev/null && put_parameter "$Path/ids/client.crt" "$(text client.crt)" String || return
  fi
  keep client.crt
}

# keep FILE [CA]: verifies a certificate, and installs it in $Tls atomically.
keep() {
  openssl verify -CAfile "$Tls/${2:-ca.crt}" "$1" >/dev/null && install -m 640 -o "$Owner" "$1" "$Tls/$1.new" && mv "$Tls/$1.new" "$Tls/$1"
}

certify_all() { certify && certify_clients; }

# trust: installs the cluster's CA and this node's certificate. Call it before starting anything that uses them.
trust() {
  has_openssl && make_ca || return
  cmp -s ca.crt "$Tls/ca.crt" || rm -f "$Tls/own.crt"
  { [ -e "$Tls/own.key" ] || new_key "$Tls/own.key"; } && cp ca.crt "$Tls/ca.crt" && chown "$Owner" "$Tls"/* && certify
}
