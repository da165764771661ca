# needs: ../node/node.sh ../node/data-folder.sh halt.sh load-member.sh patroni-certificates.sh state.sh
# Prints the member's stage and, once it has started, the result of the user's Members:
#   stage <booting|held|waiting|starting|restoring|failed|started> [detail]
#   invalid <the commands that are not valid bash, with bash's messages>
#   grace <1 while the member makes up for its wait, else 0>
#   abandoned <instances that a recovery on this member has left out>
#   exit <code>
#   error <the end of its standard error>
#   output <its standard output, on one line>
#   stale <1 if it started although another member had newer data, else 0>
#   end <the number of lines before this one>
# Standard error has the notes on disks and certificates, `holdfast: held`, and `holdfast: data <voter|learner|stale|none>` for a recovery.
one_line() { tr '\000-\037\177' ' '; }

# check_syntax NAME: prints bash's first error for the script on standard input. A script may turn extglob on before it uses it.
check_syntax() { local said; said=$(bash -O extglob -n 2>&1) || printf '%s is not valid bash: %.150s; ' "$1" "$(sed '/: warning: /d; s/^bash: //; q' <<<"$said")"; }

# invalid_commands: checks Members, the commands in its last comments, and a bash Init that has not succeeded.
invalid_commands() {
  local name text init=/var/lib/holdfast/cluster-init
  [ "$word" = started ] || ! grep -qsz '^#![ -~]*bash\b' "$init" || check_syntax Init <"$init"
  base64 -d <<<"$Members" | sed '/^#holdfast-check /,$d' | check_syntax Members
  base64 -d <<<"$Members" | sed -n 's/^#holdfast-check //p' | while read -r name text || [ "$name" ]; do tr '\036' '\n' <<<"$text" | check_syntax "$name"; done
}

word=booting detail=$(lack)
! load_member || word=started detail=$Origin
# Until Init has succeeded, only the boot script names the folder.
report_disk "${DataDir:-$(grep -soPm 1 "^DataDir='\K[^']+" /var/lib/holdfast/boot)}"
report_patroni_certificates
if grep -qs ^held "$Stage" && [ ! -e "$Released" ]; then say held; fi
if grep -qsxE '(held|waiting) old' "$Stage"; then
  say 'data stale'
elif [ "$word" != started ]; then
  say 'data none'
elif [[ $Origin == returned || " $Established " == *" $Address "* ]]; then
  say 'data voter'
else
  say 'data learner'
fi
[ ! -e "$Stage" ] || read -r word detail <"$Stage"
[ "$word" != starting ] || GraceUntil=$detail
if [ "$word" = waiting ] && [ -e "$Admitted" ]; then word=starting GraceUntil=$(($(date -r "$Admitted" +%s) + 60)); fi
# The Init of the flavor `postgres` notes its progress, and why it has failed.
read -r noted phrase 2>/dev/null </run/holdfast-cluster.note
case $word:$noted in starting:starting | starting:restoring | failed:failed) word=$noted detail=$phrase ;; esac
# Its restore has deleted the partial copy by now, so only the log shows that the disk was full.
if [[ $word == failed && $detail == 'cannot restore'* ]] && grep -aqs 'No space left on device' /var/log/holdfast-restore.log; then
  mount=$(df --output=target /data | sed 1d)
  say "disk too-small $mount"
  detail="${detail%%: *}: it ran out of space on $mount: raise the VolumeSize of that disk"
fi
printf 'stage %s %s\ngrace %s\n' "$word" "$detail" "$(($(date +%s) < GraceUntil))"
invalid=$(invalid_commands | one_line)
echo "invalid ${invalid%; }"
if [ "$word" != started ]; then
  echo 'end 3'
  exit
fi

# Output goes to files, because a background process of the command may hold a pipe open. The files are in memory, because the
# disk may be full.
work=$(mktemp -d -p /run) || exit
trap 'rm -rf "$work"' EXIT
timeout -k 1 "$Timeout" bash -c "$(base64 -d <<<"$Members")" </dev/null >"$work/out" 2>"$work/error"
code=$?
# A second recovery needs a lost quorum, and no other member may be left to report it.
[[ $code == 0 || ! -e $Halted ]] || { code=0; echo '{"Quorum": false}' >"$work/out"; }
printf 'abandoned %s\nexit %s\n' "$Abandoned" "$code"
printf 'error %s\noutput %s\n' "$(tail -c 300 "$work/error" | one_line)" "$(head -c 16000 "$work/out" | one_line)"
case $Release in stale | chosen) echo 'stale 1' ;; *) echo 'stale 0' ;; esac
echo 'end 8'
