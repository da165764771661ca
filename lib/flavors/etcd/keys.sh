# needs: etcdctl.sh
# keys ADDRESS: prints the number of keys in the member's cluster.
keys() { ctl "$1" get '' --prefix --keys-only --limit 1 -w fields | sed -n 's/^"Count" : //p'; }
