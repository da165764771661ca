# needs: nothing
# Prints how this instance's user data has run at its first boot:
#   boot <succeeded|failed|running|unknown> <seconds from cloud-init's start to its end> <1 if the instance has booted again, else 0>
#   end 1
# It reads cloud-init's log, because `result.json` and `cloud-init status` describe only the last boot, which runs no user data. An
# image can bring the log of another instance, so the run is found by its lock, whose path has the instance's ID.
Log=/var/log/cloud-init.log
folder=$(readlink -e /var/lib/cloud/instance) || folder=''

# report VERDICT SECONDS REBOOTED: prints the answer, and ends.
report() {
  printf 'boot %s %s %s\nend 1\n' "$1" "$2" "$3"
  exit 0
}

# whole_log: prints the log after its rotated files, oldest first.
whole_log() { zcat -f "$Log".{9..1}{.gz,} "$Log" 2>/dev/null; }

# seconds_of LINE: prints the time of a line of the log.
seconds_of() { date -u -d "${1:0:19}" +%s 2>/dev/null; }

# own_modules: prints a pattern for the names of the modules that run the user's cloud-config. A module is named after the first
# word of its keys, as `package_update_upgrade_install` is for `packages`. Other modules belong to the image, and may always fail.
own_modules() {
  grep -soE '^[a-z]+' "$folder/cloud-config.txt" |
    sed 's/s$//; s/^f$/disk/; s/^swap$/mount/; s/^chpasswd$/password/' | paste -sd '|'
}

# has_broken_user_data: succeeds if the log on standard input shows a part of the user data that did not run. cloud-init continues
# after invalid YAML, a failed boothook, a part without a header and a failed module.
has_broken_user_data() {
  local modules
  modules=$(own_modules)
  awk -v modules="${modules:+finish: [a-z-]+/config-([a-z]+[-_])*($modules)[a-z_-]*: FAIL}" '
    /Failed loading yaml blob/ { yaml = 1 }
    /Failed at merging in cloud config part/ && (yaml || !/empty cloud config/) { broken = 1 }
    /Boothooks script .* execution error|Unhandled non-multipart/ || (modules != "" && $0 ~ modules) { broken = 1 }
    END { exit !broken }'
}

[ -n "$folder" ] || report unknown 0 0
at=$(whole_log | grep -anF -m 1 "$folder/sem/config_scripts_user" | cut -d : -f 1)
if [ -z "$at" ]; then
  # Without a log, nothing shows that cloud-init runs at all.
  [ -e "$Log" ] || report unknown 0 0
  # The lock exists if that part of the log is deleted, and the result if cloud-init has ended without this module.
  [ -e "$folder/sem/config_scripts_user" ] || [ -e /run/cloud-init/result.json ] || report running 0 0
  report unknown 0 0
fi

began=$(whole_log | head -n "$at" | grep -anF "running 'init'" | tail -n 1)
first=${began%%:*} began=${began#*:}
later=$(whole_log | tail -n "+$at" | grep -aE "running 'modules:final'|finish: [a-z-]+/config-scripts[-_]user: ")
rebooted=0
[[ $later != *"running 'modules:final'"* ]] || rebooted=1
ended=${later%%$'\n'*}
[[ $ended != *': FAIL'* ]] || report failed 0 "$rebooted"
! whole_log | sed -n "${first:-$at},${at}p" | has_broken_user_data || report failed 0 "$rebooted"
[[ $ended == *': SUCCESS'* ]] || report running 0 "$rebooted"

seconds=0
if [ -n "$began" ] && from=$(seconds_of "$began") && to=$(seconds_of "$ended"); then seconds=$((to > from ? to - from : 0)); fi
report succeeded "$seconds" "$rebooted"
