"""Asks the cluster what uses the unlisted volumes."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_agent.protocol.rbd import READ_MANY
from calamari_agent.protocol.subvolumes import PREFIX

from ...cluster import dependents
from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import CalamariError, ClusterUnavailable, listed
from ..cephfs import clients
from ..rbd.specs import Spec
from ..rbd.targets import reference
from ..subvolumes.rows import SubvolumeDetails
from .volumes import Volume

TIMEOUT_SECONDS = 60.0
MAX_IMAGES = 2000
"""With more unlisted images than this, the lists are not those of this cluster."""
MAX_SUBVOLUMES = 200
"""Ceph tells the details of one subvolume at a time."""
_SHARING_KINDS = "nfs_export", "smb_share"


class Uses:
    def __init__(self, view: ClusterView, volumes: Sequence[Volume]) -> None:
        self.open: dict[Volume, str] = {}
        """Each volume that is in use, with its clients."""
        self.unknown: dict[Volume, str] = {}
        """Each volume whose clients are not known, with the reason."""
        self.doubts: dict[Volume, str] = {}
        """Each subvolume that may be needed although nobody has it mounted, with the reason."""
        images = [volume for volume in volumes if volume.image]
        subvolumes = [volume for volume in volumes if not volume.image]
        too_many = f"only {MAX_IMAGES} images are asked for their clients"
        self.unknown |= dict.fromkeys(images[MAX_IMAGES:], too_many)
        too_many = f"only {MAX_SUBVOLUMES} subvolumes are examined"
        self.unknown |= dict.fromkeys(subvolumes[MAX_SUBVOLUMES:], too_many)
        questions = (
            (self._of_images, images[:MAX_IMAGES]),
            (self._of_mounts, subvolumes),
            (self._find_snapshots, subvolumes[:MAX_SUBVOLUMES]),
            (self._find_shares, subvolumes[:MAX_SUBVOLUMES]),
        )
        for ask, some in questions:
            try:
                if some:
                    ask(view, some)
            except CalamariError as error:
                self.unknown |= dict.fromkeys(some, error.detail)

    def _of_images(self, view: ClusterView, volumes: Sequence[Volume]) -> None:
        pools = view.osd_map.pool_by_id
        images = [volume.image for volume in volumes if volume.image]
        places = [
            reference(pools[image.pool], Spec("", image.namespace, image.name), image.id)
            for image in images
        ]
        command = READ_MANY, {"action": "clients", "images": places}
        answer = view.asker.ask([command], TIMEOUT_SECONDS, resume=False)[0]
        results = typed(answer, list[tuple[int, list[str] | str]])
        for volume, (_, result) in zip(volumes, results, strict=True):
            if not isinstance(result, list):
                self.unknown[volume] = "it cannot be opened"
            elif result:
                self.open[volume] = listed(result, 3)

    def _of_mounts(self, view: ClusterView, volumes: Sequence[Volume]) -> None:
        found = clients.fetch(view)
        mounts = {
            "/".join([row.filesystem, *(row.root or "").split("/")[2:4]]): row.label
            for row in found.rows
            if (row.root or "").startswith("/volumes/")
        }
        for volume in volumes:
            if volume.id in mounts:
                self.open[volume] = mounts[volume.id]
            elif volume.id.partition("/")[0] in found.silent:
                self.unknown[volume] = found.why_unknown("an MDS does not answer").detail

    def _find_snapshots(self, view: ClusterView, volumes: Sequence[Volume]) -> None:
        commands = [(f"{PREFIX} contents", {"id": volume.id}) for volume in volumes]
        answers = view.asker.ask(commands, TIMEOUT_SECONDS, resume=False)
        contents = typed(answers, list[SubvolumeDetails | None])
        for volume, details in zip(volumes, contents, strict=True):
            if details is None:
                self.unknown[volume] = "it has just been deleted"
            elif details.snapshots:
                self.doubts[volume] = (
                    f"It has the snapshot {details.snapshots[0]}. Backup programs such as Velero "
                    "keep snapshots that have no VolumeSnapshotContent"
                )

    def _find_shares(self, view: ClusterView, volumes: Sequence[Volume]) -> None:
        """Find NFS exports and SMB shares, whose servers need not have the subvolume mounted."""
        registered = dependents.FINDERS["subvolume"]
        finders = [finder for finder in registered if finder.kinds[0] in _SHARING_KINDS]
        for volume in volumes:
            found = dependents.find(dependents.Subject(view, volume.id, fresh=False), finders)
            if found.unknown:
                # It would be the same for each of them
                raise ClusterUnavailable(found.why_unknown)
            if found.dependents:
                self.doubts[volume] = f"The {found.dependents[0].label} reaches it"
