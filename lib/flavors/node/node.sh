# needs: nothing
# Shared by boot scripts and documents. Needs bash and a curl that signs requests (7.75 or newer).

# The Systems Manager agent sets no HOME (aws/amazon-ssm-agent, issue 427).
export HOME=${HOME:-/root}

say() { echo "holdfast: $*" >&2; }

# lacks WORDS: exits the boot script of a node that can never become healthy. Health check documents report the reason with `lack`.
Lacks=/var/lib/holdfast/lacks
lacks() {
  say "its image lacks $*"
  mkdir -p "${Lacks%/*}" && echo "its image lacks $*" >"$Lacks"
  exit 1
}

# lack: prints why the boot script has not started its software, and fails if that is unknown.
lack() { cat "$Lacks" 2>/dev/null || cat /run/holdfast-note 2>/dev/null; }

# boot_note WORDS: records what the boot script waits for, or why it has ended. A reboot ends the script, and deletes the note.
boot_note() {
  say "$*"
  echo "$*" >/run/holdfast-note
}

# end_boot WORDS: exits the boot script for a reason that waiting does not fix.
end_boot() {
  boot_note "$*"
  exit 1
}

# curl_from VERSION: succeeds if curl is at least VERSION, written as 7075 for 7.75.
curl_from() {
  local major minor
  IFS=' .' read -r _ major minor _ < <(curl --version)
  ((major * 1000 + minor >= $1))
}
needs_curl() { curl_from 7075 || lacks 'curl 7.75 or newer, which signs requests: use Amazon Linux 2023, Ubuntu 24.04 or Debian 12'; }

# metadata PATH CURL-ARGUMENT...: prints a value from the instance metadata service (IMDSv2).
metadata() {
  local token
  token=${MetadataToken:-$(metadata_token)} || return
  curl -sf -m 5 --retry 9 -H "X-aws-ec2-metadata-token: $token" "http://169.254.169.254/latest/meta-data/$1" "${@:2}"
}

# metadata_token: prints an IMDSv2 token. Store it in `MetadataToken` to reuse it for several requests.
metadata_token() {
  curl -sf -m 5 --retry 9 --retry-connrefused -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 600' http://169.254.169.254/latest/api/token
}

# json_field NAME: prints the first string of that name in the JSON on standard input.
json_field() {
  local text
  IFS= read -r -d '' text
  ! field_of "$text" "$1" || printf '%s\n' "$Field"
}

# field_of JSON NAME: sets `Field` to the first string of that name in JSON.
field_of() {
  Field=''
  [[ $1 =~ \"$2\"[[:space:]]*:[[:space:]]*\"([^\"]*)\" ]] && Field=${BASH_REMATCH[1]}
}

# ssm OPERATION JSON: calls Systems Manager with the node's role. Prints the response, and fails if it is an error. Retries
# throttled calls, which curl does not: all nodes of an account share 40 calls a second.
ssm() {
  local answer code try
  for try in 0 1 2 3; do
    answer=$(ssm_once "$@")
    code=$?
    [[ $code != 0 && $try != 3 && $answer == *ThrottlingException* ]] || break
    sleep "$try.$((RANDOM % 10))"
  done
  printf '%s\n' "$answer"
  return "$code"
}

# Keys, token and values go through standard input, so that no list of processes shows them.
ssm_once() {
  local MetadataToken=${MetadataToken:-} Field role region domain keys config data answer
  MetadataToken=${MetadataToken:-$(metadata_token)} || return
  { read -r role; read -r region; read -r domain; } < <(metadata '{iam/security-credentials/,placement/region,services/domain}' -w '\n')
  [ -n "$role" ] || return
  keys=$(metadata "iam/security-credentials/$role") || return
  field_of "$keys" AccessKeyId; config="user = \"$Field"
  field_of "$keys" SecretAccessKey; config+=":$Field\"
header = \"X-Amz-Security-Token: "
  field_of "$keys" Token; config+="$Field\"
data = \""
  data=${2//\\/\\\\}
  config+=${data//\"/\\\"}\"
  answer=$(curl -sS -m 30 --retry 3 -K - -w '\n%{http_code}' --aws-sigv4 "aws:amz:$region:ssm" -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: AmazonSSM.$1" "${AWS_ENDPOINT_URL_SSM:-${AWS_ENDPOINT_URL:-https://ssm.$region.${domain:-amazonaws.com}}}/" <<<"$config") || return
  printf '%s\n' "${answer%$'\n'*}"
  [ "${answer##*$'\n'}" = 200 ]
}

# parameter NAME: prints the parameter's decrypted value.
parameter() {
  local answer
  answer=$(ssm GetParameter "{\"Name\":\"$1\",\"WithDecryption\":true}") || return
  json_field Value <<<"$answer"
}

# put_parameter NAME VALUE TYPE: creates or overwrites a parameter.
put_parameter() {
  ssm PutParameter "{\"Name\":\"$1\",\"Value\":\"$2\",\"Type\":\"$3\",\"Overwrite\":true}" >/dev/null
}

# create_parameter NAME VALUE [TYPE]: returns 0 if this call created the parameter, 3 if it already existed, 1 on any other error.
create_parameter() {
  local answer
  answer=$(ssm PutParameter "{\"Name\":\"$1\",\"Value\":\"$2\",\"Type\":\"${3:-String}\",\"Overwrite\":false}") && return 0
  case $answer in *ParameterAlreadyExists*) return 3 ;; esac
  say "cannot write $1 to Parameter Store"
  return 1
}

# parameters_under PATH: prints a line `name value` for each parameter under PATH, decrypted.
parameters_under() {
  local answer next=''
  while :; do
    answer=$(ssm GetParametersByPath "{\"Path\":\"$1\",\"Recursive\":true,\"WithDecryption\":true$next}") || return
    { tr -d '\n' <<<"$answer"; echo; } | sed 's/} *, *{/}\n{/g' | while read -r one; do
      [ -z "$(json_field Name <<<"$one")" ] || echo "$(json_field Name <<<"$one") $(json_field Value <<<"$one")"
    done
    next=$(json_field NextToken <<<"$answer")
    [ -n "$next" ] || return 0
    next=",\"NextToken\":\"$next\""
  done
}

delete_parameter() { ssm DeleteParameter "{\"Name\":\"$1\"}" >/dev/null; }

# retry SECONDS COMMAND...: repeats COMMAND until it succeeds or SECONDS have passed, with a second between attempts.
retry() {
  local until=$((SECONDS + $1))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$until" ] || return 1
    sleep 1
  done
}

# keep_trying TASK COMMAND...: repeats COMMAND until it succeeds, with pauses that grow to a minute. TASK is a phrase such as
# `install etcd`. User data runs only once, so a boot that gave up would leave a cluster without a quorum down for good. Where a
# replacement is safe, the control plane ends the wait after `Repair.Grace`. The first note is for an attempt that hangs.
keep_trying() {
  local wait=0
  boot_note "is trying to $1"
  until "${@:2}"; do
    boot_note "cannot $1 yet; see /var/log/holdfast.log"
    sleep $((wait < 60 ? (wait += 3) : 60))
  done
  rm -f /run/holdfast-note
}

# Outside EC2, the instance plugin's file replaces the functions that need the metadata service.
# shellcheck source=/dev/null
[ ! -e /etc/holdfast/node.sh ] || . /etc/holdfast/node.sh
