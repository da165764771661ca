/** A script that kills a unit's main process with SIGKILL, and fails unless systemd has started another within two minutes. */
export const killAndAwaitRestart = (unit: string): string => `
  main() { systemctl show -P MainPID ${unit}; }
  old=$(main) && [ "$old" -gt 1 ] && kill -KILL "$old" || exit
  until systemctl -q is-active ${unit} && [[ $(main) != @(0|"$old") ]]; do
    [ "$SECONDS" -lt 120 ] || { systemctl status ${unit}; exit 1; }
    sleep 0.5
  done`;
