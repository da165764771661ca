# needs: nothing
# Stops a member's server, whatever its software. The user's Stop is optional, may refuse, and does not outlast a reboot. So the systemd
# services that use the data folder are stopped and disabled too.

# This file exists while a recovery keeps the server stopped. It names the services that were disabled.
Halted=/var/lib/holdfast/cluster-halted

# The user's commands may call this.
# shellcheck disable=SC2317
holdfast_members() { bash -c "$HOLDFAST_MEMBERS_COMMAND"; }

# run_text SECONDS BASE64: runs a command of the user. Its output may hold secrets, so it stays in the node's log.
run_text() {
  export -f holdfast_members
  HOLDFAST_MEMBERS_COMMAND=$(base64 -d <<<"$Members") MEMBERS=${Names:-} \
    timeout -k 1 "$1" bash -c "$(base64 -d <<<"$2")" </dev/null >>/var/log/holdfast.log 2>&1 9>&-
}

# data_users LINK...: prints the processes whose links of these names, `fd` or `cwd`, lead into the data folder.
data_users() {
  local link
  for link; do find /proc/[0-9]*/"$link" -maxdepth 1 \( -lname "$DataDir" -o -lname "$DataDir/*" \) 2>/dev/null; done | cut -d / -f 3 | sort -u
}

# data_services: omits the services that run a user's shell or the boot script.
data_services() {
  local pid
  [ -d /run/systemd/system ] || return 0
  for pid in $(data_users fd cwd); do grep -soP '/system\.slice/(.*/)?\K[^/]+\.service' "/proc/$pid/cgroup"; done |
    grep -vE 'ssm-agent|^(sshd?|crond?|cloud-final)[.@]' | sort -u
}

# halt_server STOP: STOP is the user's command in base64, or empty. Fails if the server may still run.
halt_server() {
  local services isStopped=''
  services=$(data_services)
  echo "$services" >>"$Halted"
  [ -z "$1" ] || ! run_text 45 "$1" || isStopped=yes
  # shellcheck disable=SC2086
  [ -z "$services" ] || ! timeout 100 systemctl disable -q --now $services || isStopped=yes
  { [ -n "$isStopped" ] || ! run_text 7 "$Members"; } && [ -z "$(data_users fd)" ]
}
