# needs: ../node/kept.sh state.sh
# Runs before `boot.sh` on a volume from the group's snapshot, which carries the mark of its old cluster. The volume's first instance
# replaces the mark, and so names a new cluster after the volume. Settings: DataDir, and Restored, the volume's ID.
mark_restored() {
  has_disk "$DataDir" && mkdir -p "$DataDir" && mark_data "$Restored:restored" && write_durably "$DataDir/.holdfast-restored" <<<"$Restored"
}
if ! grep -qsx "$Restored" "$DataDir/.holdfast-restored" && ! mark_restored; then
  stage "failed cannot write to $DataDir"
  exit 1
fi
