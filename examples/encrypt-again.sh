#!/usr/bin/env bash
# Closes the secrets that clusters have stored under the AWS managed key, which every role of the account can decrypt. It needs the
# AWS CLI and jq, the permissions of `holdfast doctor`, and the right to read and write those secrets with the control plane's key.
#
#   bash node_modules/holdfast/examples/encrypt-again.sh STACK [--region REGION] [--profile PROFILE]
#
# Parameter Store keeps 100 versions, and `NAME:1` reads the first. So this writes each value 100 times with the control plane's key,
# which takes about two minutes for each secret. No value changes, and it can be run again.
#
# It starts only if `doctor` finds that every group's role may use the key. It cannot check the roles of clients and unwatched groups.
set -euo pipefail
export AWS_PAGER=''

VERSIONS=100
# Each rotation by another writer starts the count again.
MOST_WRITES=400

fail() {
  echo "encrypt-again: $*" >&2
  exit 1
}

# doctor: runs the release that this script belongs to, or for a copy of it the project's. A failed check is no error here.
doctor() {
  local cli=(node "$(dirname "${BASH_SOURCE[0]}")/../bin/holdfast.js")
  [ -e "${cli[1]}" ] || cli=(npx --no-install holdfast)
  "${cli[@]}" doctor --json --stack "$Stack" ${Where[@]+"${Where[@]}"} || true
}

# ssm ARGUMENT...: leaves the answer in $Work/answer, or the error in $Work/error. Ctrl-C does not interrupt the call.
ssm() { (trap '' INT && exec aws ssm "$@" --output json ${Where[@]+"${Where[@]}"}) </dev/null >"$Work/answer" 2>"$Work/error"; }

has_error() { grep -qE "$1" "$Work/error"; }

# fetch NAME FILE: writes a parameter's value to FILE as JSON, so that no byte changes and no list of processes shows it.
fetch() {
  local try
  for try in 1 2 3; do
    if ssm get-parameter --name "$1" --with-decryption; then
      jq .Parameter.Value "$Work/answer" >"$2"
      return
    fi
    has_error ParameterNotFound && return 1
    sleep "$try"
  done
  return 1
}

# write NAME: writes $Work/value with the key. A request without a type cannot create a parameter (Systems Manager API Reference,
# PutParameter, `Type`), so a deleted one stays deleted. The reference does not say whether a key is accepted without a type. If it
# is not, each write follows a read, and `close` deletes a parameter that a write has still created.
write() {
  [ -z "$Type" ] || ssm get-parameter --name "$1" || return
  jq --arg Name "$1" --arg KeyId "$Key" --arg Type "$Type" \
    '{$Name, $KeyId, Value: ., Overwrite: true} + if $Type == "" then {} else {$Type} end' "$Work/value" >"$Work/request"
  ssm put-parameter --cli-input-json "file://$Work/request" && return
  [ -z "$Type" ] && has_error 'KeyId is required for SecureString' || return 1
  Type=SecureString
  write "$1"
}

# take_others_value NAME KNOWN WRITTEN: succeeds if another writer's value lies between the versions KNOWN and WRITTEN, or just below
# WRITTEN, and makes the newest such value the one to write. A call that the AWS CLI has repeated also leaves a gap, with the same value.
take_others_value() {
  local at=$(($3 - 1))
  while :; do
    fetch "$1:$at" "$Work/other" ||
      fail "$1 may have an outdated value: version $3 has replaced version $at, which cannot be read. Write that value again. $(cat "$Work/error")"
    if ! cmp -s "$Work/other" "$Work/value"; then
      mv "$Work/other" "$Work/value"
      return 0
    fi
    at=$((at - 1))
    [ "$at" -gt "$2" ] || return 1
  done
}

# is_deleted NAME: succeeds, and says so, if the last call has failed because the parameter is gone.
is_deleted() { has_error 'ParameterNotFound|type is required when you create' && echo "$1: deleted meanwhile"; }

# close NAME: writes a secret until its last 100 versions are its own. Parameter Store has no conditional write, so a write can replace
# a rotation. The version shows that, and the next write restores the rotated value. It never stops between those two.
close() {
  local known written count=0 writes=0 outdated=''
  fetch "$1" "$Work/value" || { is_deleted "$1" && return; fail "cannot read $1: $(cat "$Work/error")"; }
  known=$(jq .Parameter.Version "$Work/answer")
  while [ "$count" -lt "$VERSIONS" ]; do
    [ -z "$Stopped" ] || [ -n "$outdated" ] || fail "stopped; run it again to finish $1"
    [ "$writes" -lt "$MOST_WRITES" ] || [ -n "$outdated" ] || fail "another writer keeps changing $1; stop it, and run this again"
    if ! write "$1"; then
      is_deleted "$1" && return
      fail "cannot write $1${outdated:+, which now has an outdated value: write the value that preceded version $outdated again}. $(cat "$Work/error")"
    fi
    written=$(jq .Version "$Work/answer")
    if [ "$written" = 1 ]; then
      ssm delete-parameter --name "$1" || fail "$1 was deleted, and a write has created it again: delete it. $(cat "$Work/error")"
      echo "$1: deleted meanwhile"
      return
    fi
    count=$((count + 1)) writes=$((writes + 1)) outdated=''
    # A parameter that was deleted and created again can have the version that was read, so the first write is always checked.
    if [ "$written" != $((known + 1)) ] || [ "$writes" = 1 ]; then
      if take_others_value "$1" "$known" "$written"; then count=0 outdated=$written; fi
    fi
    known=$written
  done
  echo "$1: closed"
}

[ $# -gt 0 ] && [ "${1#-}" = "$1" ] || fail 'usage: encrypt-again.sh STACK [--region REGION] [--profile PROFILE]'
Stack=$1 Type='' Stopped=''
shift
Where=("$@")
for tool in aws jq node; do command -v "$tool" >/dev/null || fail "install $tool"; done

Report=$(doctor)
jq -e '.checks' <<<"$Report" >/dev/null 2>&1 || fail "holdfast doctor has failed: $Report"
# A deployment that is in progress may still roll its roles back.
Obstacles=$(jq -r '.checks[] | select((.check == "secret-role" and .status != "ok") or (.check == "secrets" and .open == null)
  or (.check == "stack" and (.status == "failed" or .status == "not checked" or (.message | test("IN_PROGRESS|not deployed")))))
  | "\(.status) \(.subject): \(.message)"' <<<"$Report")
[ -z "$Obstacles" ] || fail "nothing was changed, because holdfast doctor reports:"$'\n'"$Obstacles"
Key=$(jq -r '.checks[] | select(.check == "secrets") | .key // empty' <<<"$Report")
[ -n "$Key" ] || fail "stack $Stack has no key for secrets: deploy this release first"

umask 077
Work=$(mktemp -d)
trap 'rm -rf "$Work"' EXIT
trap 'Stopped=1' INT TERM HUP
for name in $(jq -r '.checks[] | select(.check == "secrets") | .open[]' <<<"$Report"); do close "$name"; done

Result=$(doctor | jq -r '.checks[] | select(.check == "secrets") | "\(.status): \(.message)"')
[ "${Result%%:*}" = ok ] || fail "holdfast doctor still reports: $Result"
echo "$Result"
