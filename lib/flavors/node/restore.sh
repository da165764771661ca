# needs: node.sh bucket.sh refound.sh
# Shared by the documents that restore the backup From.
GO_BACK='see docs/tasks/backup.md#return-a-running-cluster-to-a-backup'

# one_at_a_time: waits for an earlier restore, which may be the same command delivered twice.
one_at_a_time() {
  curl_from 7087 || refuse 'needs curl 7.87 or newer, to read from S3'
  take_lock -x
}

# is_restored FILE WORDS: succeeds if FILE contains WORDS and is at most an hour old. A command may be delivered twice, but a
# cluster that was emptied since needs the backup again, so callers must also check that the cluster holds data.
is_restored() { [ -n "$(find "$1" -mmin -60 2>/dev/null)" ] && [ "$(cat "$1")" = "$2" ]; }

# download FILE: downloads From to FILE. The timeout is the longest time that a document may run.
download() {
  local Bucket=${From#s3://}
  Bucket=${Bucket%%/*}
  s3 "${From#"s3://$Bucket/"}" -m 43200 -o "$1"
}
