# needs: nothing

# find_unfinished CLUSTER: succeeds if a recovery or restore has published CLUSTER, and was interrupted before it moved that cluster's data
# into place. Sets `folder` to the folder of that command.
find_unfinished() {
  ! grep -qsxF "$1" "$DataDir/holdfast" || [ ! -e "$DataDir/member" ] || return
  for folder in "$DataDir"/{recovering,restoring}; do
    [ -d "$folder/new/member" ] && grep -qsxF "$1" "$folder/new/holdfast" && return
  done
}
