# needs: ../node/certificates.sh
# Client functions for etcd's scripts. Member ids are hexadecimal here; etcdctl's JSON and `fields` formats print them as 64-bit numbers.
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# scheme: prints the URL scheme that this member uses to reach all others.
scheme() { if encryption preferred; then echo https; else echo http; fi; }

# port_of ADDRESS: sets `Port` to the client port to use for that member. While a member accepts plaintext on 2379, TLS clients
# use 2378, because etcd 3.4.23 confuses the two on one port. curl exits with 35 if the port does not speak TLS. A recovery sets `Trial` to a
# port that no client knows.
port_of() {
  Port=${Trial:-2379}
  [ -z "${Trial:-}" ] && encryption preferred || return 0
  if ! encryption required; then
    Port=2378
  elif [ "$1" != 127.0.0.1 ] && [ "$1" != "${Address:-}" ]; then
    version_at "$1:2379" 1
    [ $? != 35 ] || Port=2378
  fi
}

# version_at ADDRESS:PORT SECONDS: requests /version over TLS. Uses HTTP/1.1, because etcd's peer port offers HTTP/2 but does not speak it.
version_at() { curl -sf --noproxy '*' --http1.1 -m "$2" -o /dev/null --cacert "$Tls/ca.crt" --cert "$Tls/own.crt" --key "$Tls/own.key" "https://$1/version"; }

# way ADDRESS,...: sets `Way` to etcdctl's endpoint and TLS flags for these members.
way() {
  local scheme one urls='' Port
  scheme=$(scheme)
  for one in ${1//,/ }; do
    port_of "$one"
    urls+=,$scheme://$one:$Port
  done
  Way=(--endpoints="${urls#,}")
  ! encryption preferred || Way+=(--cacert="$Tls/ca.crt" --cert="$Tls/own.crt" --key="$Tls/own.key")
}

# ctl ADDRESS,... WORD...: runs etcdctl against these members for at most 6 seconds, never through a proxy.
ctl() {
  local Way
  way "$1"
  shift
  env -u http_proxy -u https_proxy -u HTTP_PROXY -u HTTPS_PROXY timeout 6 etcdctl "${Way[@]}" --dial-timeout=2s --command-timeout=3s "$@" </dev/null
}

# hex NUMBER: prints an unsigned 64-bit number in hexadecimal; bash counts modulo 2^64, and prints it unsigned.
hex() {
  local number=0 at
  for ((at = 0; at < ${#1}; at++)); do number=$((number * 10 + ${1:at:1})); done
  printf '%x' "$number"
}

# status ADDRESS [with-alarms]: prints `<cluster> <member> <leader, or 0> <true when it is a learner> [<alarm>...]`. Needs no quorum.
status() {
  local answer name
  answer=$(ctl "$1" endpoint status -w fields 2>/dev/null) || return
  for name in ClusterID MemberID Leader; do
    hex "$(sed -n "s/^\"$name\" : \([0-9]*\)$/\1/p" <<<"$answer" | head -n 1)"
    printf ' '
  done
  {
    sed -n 's/^"IsLearner" : //p' <<<"$answer"
    [ -z "${2:-}" ] || grep -o 'alarm:[A-Z]\+' <<<"$answer" | cut -d : -f 2 | sort -u
  } | paste -sd ' '
}

# members ADDRESS: prints `<id> <started|unstarted> <name or -> <address> <voter|learner>` for each listed member. The list is
# reliable only right after a quorum read: see `reads`.
members() {
  ctl "$1" member list -w simple 2>/dev/null |
    sed -n 's#^\([0-9a-f]*\), \([a-z]*\), \([^ ,]*\), https*://\([0-9.]*\):[0-9]*[^ ]*, [^ ]*, \(true\|false\)$#\1 \2 \3 \4 \5#p' |
    sed 's/  / - /; s/ true$/ learner/; s/ false$/ voter/'
}

# health ADDRESS,...: prints the lines of `endpoint health`, with "is healthy" for each member that answers a linearizable read.
# From 3.5 on, etcdctl asks for alarms after a successful read, and calls every member unhealthy while there is one.
health() { ctl "$1" endpoint health 2>&1 | sed -E 's/ is unhealthy: .*(Active Alarm|Unable to fetch the alarm list).*/ is healthy/'; }

# reads ADDRESS: succeeds if the member answers a linearizable read, which needs a quorum. A learner never does.
reads() { [[ $(health "$1") == *' is healthy'* ]]; }

# has_port ADDRESS: succeeds if etcd answers on its peer port. After a start, etcd opens its client port only once it has a quorum.
has_port() {
  encryption allowed && version_at "$1:2380" 2 && return
  ! encryption required && curl -sf -m 2 -o /dev/null "http://$1:2380/version"
}

# speaks ADDRESS CLUSTER: succeeds if the member is a voter of CLUSTER and can read through its quorum.
speaks() {
  local cluster learner
  read -r cluster _ _ learner < <(status "$1") || return
  [ "$cluster" = "$2" ] && [ "$learner" = false ] && reads "$1"
}
