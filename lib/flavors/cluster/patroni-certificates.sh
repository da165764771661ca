# needs: ../node/node.sh ../node/certificates.sh
# The flavor `postgres` uses the health check of `cluster`. Its program `patroni-secrets` renews the certificates in /etc/patroni.

# report_patroni_ca: `ca.crt` has the old and the new CA during a rotation, so only the chain of the member's certificate counts. OpenSSL
# names no date for it: this takes the last that is due, because a CA that has expired long ago may still be in the file.
report_patroni_ca() {
  local due=$((EPOCHSECONDS + 14 * 86400)) end
  openssl verify -no-CApath -no-CAstore -attime "$due" -CAfile /etc/patroni/{ca.crt,member.pem} 2>&1 | grep -q '^error 10 at [1-9]' || return 0
  end=$(openssl storeutl -noout -text -certs /etc/patroni/ca.crt | sed -n 's/^ *Not After *: //p' | date -f - +%s | awk -v due="$due" '$1 <= due' | sort -n | tail -n 1)
  say "certificate patroni/ca.crt ends $(date -u -d "@$end" +%FT%TZ)"
}

# report_patroni_certificates: reports those that expire within 14 days, and nothing on a member of another flavor.
report_patroni_certificates() {
  [ -e /usr/local/bin/patroni-secrets ] || return 0
  tell_end /etc/patroni/member.pem patroni/member.pem
  tell_end /etc/patroni/etcd-client.crt patroni/etcd-client.crt
  report_patroni_ca
}
