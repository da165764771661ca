# needs: nothing
# Runs the user's stop command. Exit 68: it was killed at its deadline, and the termination continues. The Systems Manager agent
# sets no HOME (aws/amazon-ssm-agent, issue 427).
export HOME=${HOME:-/root}
say() { echo "holdfast: $*" >&2; }
text=$(
  base64 -d <<<"$Text"
  echo .
)
timeout -k 5 "$Timeout" bash -c "${text%.}" </dev/null >>/var/log/holdfast.log 2>&1
code=$?
case $code in
  0) ;;
  124 | 137)
    say "the stop command was killed after $Timeout s"
    exit 68
    ;;
  *)
    say "the stop command failed with exit code $code; see /var/log/holdfast.log"
    exit 1
    ;;
esac
