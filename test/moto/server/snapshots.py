"""What moto lacks of CreateSnapshots: CopyTagsFromSource, ExcludeDataVolumeIds, and the volume's key (EC2 API Reference, CreateSnapshots)."""

from moto.core.responses import ActionResult
from moto.ec2.responses.elastic_block_store import ElasticBlockStore


def create_snapshots(self):
    wanted, backend = self._get_param("InstanceSpecification", {}), self.ec2_backend
    given = self._parse_tag_specification().get("snapshot", {})
    self.error_on_dryrun()
    taken = []
    for snapshot in backend.create_snapshots(wanted, self._get_param("Description", ""), {}):
        if snapshot.volume_id in wanted.get("ExcludeDataVolumeIds", []):
            backend.delete_snapshot(snapshot.id)
            continue
        copies = self._get_param("CopyTagsFromSource") == "volume"
        snapshot.add_tags({**{it["key"]: it["value"] for it in snapshot.volume.get_tags() if copies}, **given})
        snapshot.kms_key_id = snapshot.volume.kms_key_id
        taken.append(snapshot)
    return ActionResult({"Snapshots": taken})


def install():
    ElasticBlockStore.create_snapshots = create_snapshots
