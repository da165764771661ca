# enter.sh PID DISK SCRIPT: runs a script stored inside an instance, in its cgroups, namespaces and environment. Like the Systems
# Manager agent, it works in /usr/bin and sets no HOME (aws/amazon-ssm-agent, issue 427).
set -euo pipefail
pid=$1 disk=$2 script=$3
# nsenter stops itself when its child is stopped, as all processes are in the last phase of systemd's shutdown. It then never reaps that
# child, and the instance cannot end (pid_namespaces(7); `continue_as_child` in util-linux's nsenter.c).
while sleep 1 && kill -CONT $$; do :; done &>/dev/null &
while IFS= read -r group; do
  echo 0 2>/dev/null >"$group/system.slice/guest-agent.service/cgroup.procs" || echo 0 >"$group/cgroup.procs"
done <"$disk/cgroups"
exec nsenter -t "$pid" -a -- env -i -C /usr/bin bash /run/holdfast/with-environment bash "$script"
