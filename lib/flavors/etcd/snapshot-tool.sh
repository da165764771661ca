# needs: nothing
# snapshot_tool: prints the program that checks and restores snapshots. It fails where there is none: from 3.6 on, etcdctl can
# only save them.
snapshot_tool() {
  if command -v etcdutl >/dev/null; then echo etcdutl; else [[ $(etcdctl snapshot --help 2>&1) == *restore* ]] && echo etcdctl; fi
}
