# needs: state.sh
# load_member: fails unless Init has succeeded.
load_member() {
  Instance='' Address='' DataDir='' Kept='' Origin='' Cluster='' GraceUntil=0 Abandoned='' Release=''
  # shellcheck source=/dev/null
  [ -e "$Started" ] && . "$Started" && export_variables
}
