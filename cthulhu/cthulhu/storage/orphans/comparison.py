"""Comparison: which volumes the lists lack, and whether that proves anything. It asks no cluster.

An unlisted volume is an orphan only if it fits one of the `patterns`, and the lists are known to
have all volumes of that pattern. `_Platform.doubts` yields each reason against that.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from calamari_api.owners import PLATFORMS
from calamari_api.resources.orphan_search import MissingVolume, ReadList

from ...base.yielding import yielding
from ..rbd.owners import UUID
from .lists import OPENSTACK, Entry, PlatformList
from .volumes import Volume

FEW = 3
"""Up to this many unlisted volumes are no sign of a second installation."""
_UUID = re.compile(UUID)
_PROVISIONED = re.compile(f"(?:pvc|snapcontent)-{UUID}")
_OF_OPENSTACK = "cinder", "nova", "glance"
_PARTIAL = {
    "cinder": "It may have only one project",
    "nova": "It may have only one project",
    "glance": "It may lack hidden images, community images and those of other projects",
    "proxmox": "It may have only one node, or lack the containers",
    OPENSTACK: "It may have only one project",
}
_HIDDEN = {
    "nova": "Nova lists a soft-deleted instance, which can be restored, only on request. "
    "Add the output of `openstack server list --all-projects --deleted -f json`, "
    "and check the rest with `openstack server show`",
    "glance": "Glance lists a hidden image only on request. "
    "Add the output of `openstack image list --all --hidden -f json`, "
    "and check the rest with `openstack image show`",
}
"""What the default lists leave out. `--complete` does not vouch for it, because few know of it."""


class Comparison:
    """With `is_complete`, the operator vouches that the lists cover all users of the cluster."""

    def __init__(
        self, volumes: Sequence[Volume], lists: Sequence[PlatformList], is_complete: bool
    ) -> None:
        self._lists = lists
        self._is_complete = is_complete
        self._by_key = defaultdict[str, list[Volume]](list)
        for volume in yielding(volumes):
            for key in volume.keys:
                self._by_key[key].append(volume)
        for found in lists:
            if found.kind == OPENSTACK:
                found.kind = self._kind_by_matches(found)
        keys = _keys_of_living_entries(lists)
        owned = [volume for volume in volumes if volume.owner]
        self.listed = [volume for volume in owned if not keys.isdisjoint(volume.keys)]
        others = [volume for volume in owned if keys.isdisjoint(volume.keys)]
        kinds = {found.kind for found in lists}
        self.unlisted = [volume for volume in others if _kind(volume) in kinds]
        self.without_list = Counter(_kind(it) for it in others if _kind(it) not in kinds)
        self._platforms = {kind: _Platform(self, kind) for kind in kinds}

    def volumes_of(self, entry: Entry) -> list[Volume]:
        return [volume for key in entry.keys for volume in self._by_key.get(key, ())]

    def lists_of(self, kind: str) -> list[PlatformList]:
        return [found for found in self._lists if found.kind == kind]

    def _kind_by_matches(self, found: PlatformList) -> str:
        volumes = (volume for entry in found.entries for volume in self.volumes_of(entry))
        kinds = Counter(_kind(volume) for volume in volumes if _kind(volume) in _OF_OPENSTACK)
        return kinds.most_common(1)[0][0] if kinds else OPENSTACK

    def doubt(self, volume: Volume, in_use: Mapping[tuple[str, str], Volume]) -> str:
        """Return why an unlisted volume may still have its owner; empty if nothing suggests that.

        `in_use` has an unlisted volume that a client has open, by its platform and place.
        """
        kind = _kind(volume)
        if volume.why_not_covered:
            return volume.why_not_covered
        if other := in_use.get((kind, volume.place)):
            return f"The lists are incomplete or old: they also lack {other.id}, which is in use"
        return next(self._platforms[kind].doubts(volume, self._is_complete), "")

    def missing(self) -> Iterator[MissingVolume]:
        for kind, platform in sorted(self._platforms.items()):
            for found, entry in platform.unmatched:
                needs_volume = kind != "nova" and entry.backend is not None
                if not needs_volume or entry.backend not in platform.backends:
                    continue
                reason = "The cluster has no such volume"
                if trashed := self.volumes_of(entry):
                    reason = f"It is in the trash, as {trashed[0].id}"
                elif not entry.is_exact:
                    reason += ", unless it has another name or is stored elsewhere"
                yield MissingVolume(entry.name, found.file, reason)

    def summaries(self) -> Iterator[ReadList]:
        for found in self._lists:
            entries = [entry for entry in found.entries if not entry.is_implied]
            matched = sum(bool(self.volumes_of(entry)) for entry in yielding(entries))
            doubts = [*found.doubts]
            if not matched and not any(map(self.volumes_of, yielding(found.entries))):
                doubts.append("None of its entries has a volume in this cluster")
            elif not (self._is_complete or self._platforms[found.kind].covers_all):
                doubts.append(_PARTIAL[found.kind])
            if self._platforms[found.kind].may_lack_hidden:
                doubts.append(_HIDDEN[found.kind])
            name = PLATFORMS.get(found.kind, "OpenStack")
            yield ReadList(found.file, name, len(entries), matched, doubts)


class _Platform:
    """What the lists of one platform say together."""

    def __init__(self, comparison: Comparison, kind: str) -> None:
        self._kind = kind
        self._lists = comparison.lists_of(kind)
        # A volume that only another platform lists says nothing about these lists
        keys = _keys_of_living_entries(self._lists)
        self._listed = [
            volume
            for volume in comparison.listed
            if _kind(volume) == kind and not keys.isdisjoint(volume.keys)
        ]
        self._listed_in = Counter(volume.place for volume in self._listed)
        self._unlisted = [volume for volume in comparison.unlisted if _kind(volume) == kind]
        self._unlisted_in = Counter(
            volume.place for volume in self._unlisted if not volume.is_snapshot
        )
        self.backends: set[str | None] = set()
        """Those that are in this cluster."""
        self.unmatched: list[tuple[PlatformList, Entry]] = []
        """The entries that have no volume in this cluster."""
        for found in self._lists:
            for entry in yielding(found.entries):
                if any(it.resource != "rbd_trash" for it in comparison.volumes_of(entry)):
                    self.backends.add(entry.backend)
                else:
                    self.unmatched.append((found, entry))

    @cached_property
    def covers_all(self) -> bool:
        return any(found.covers_all for found in self._lists)

    @cached_property
    def _entries(self) -> list[Entry]:
        return [entry for found in self._lists for entry in found.entries]

    @cached_property
    def may_lack_hidden(self) -> bool:
        """Return False if the entries show that both the default and the further list are given."""
        shown = {entry.is_hidden for entry in self._entries if not entry.is_deleted}
        return self._kind in _HIDDEN and shown != {True, False}

    @cached_property
    def _deleted_keys(self) -> set[str]:
        return {key for entry in self._entries if entry.is_deleted for key in entry.keys}

    @cached_property
    def _has_tables(self) -> bool:
        return not all(entry.is_exact for entry in self._entries)

    @cached_property
    def _times(self) -> dict[str, list[int | str]]:
        """Return when the listed volumes of each resource were created, in order.

        Only a guest's first disk counts, because it may have got the others after the list was saved.
        """
        by_owner = defaultdict[tuple[str, str], list[int | str]](list)
        for volume in self._listed:
            is_of_guest = self._kind in ("proxmox", "nova")
            owner = volume.owner.name if volume.owner and is_of_guest else volume.id
            if volume.created:
                by_owner[volume.resource, owner].append(volume.created)
        found = defaultdict[str, list[int | str]](list)
        for (resource, _), times in by_owner.items():
            found[resource].append(min(times))
        return {resource: sorted(times) for resource, times in found.items()}

    @cached_property
    def _aliases(self) -> dict[int | None, Entry]:
        """By their sizes, the entries without a volume that may have one under another name."""
        return {
            entry.size: entry
            for _, entry in self.unmatched
            if (not entry.is_exact and self._may_be_here(entry))
            # Cinder may have migrated it since the list was saved
            or (self._kind == "cinder" and entry.backend in self.backends)
        }

    def _alias(self, volume: Volume) -> Entry | None:
        """Return an entry that the volume may be. It may have been extended, but never shrunk."""
        for size, entry in self._aliases.items():
            if size is None or volume.size is None or size <= volume.size:
                return entry
        return None

    def _may_be_here(self, entry: Entry) -> bool:
        """A PersistentVolume that somebody has written by hand can have any storage class."""
        if self._kind != "kubernetes":
            return self._kind == "cinder"
        is_by_hand = not _PROVISIONED.fullmatch(entry.name)
        return is_by_hand or not entry.backend or entry.backend in self.backends

    @cached_property
    def _last_keys(self) -> dict[bool, str]:
        """The key of the last volume and of the last snapshot. Lists are sorted by them."""
        lasts = (
            {it.is_snapshot: _padded(it.keys[0]) for it in found.entries} for found in self._lists
        )
        keys = sorted(item for last in lasts for item in last.items())
        return dict(keys)

    def doubts(self, volume: Volume, is_complete: bool) -> Iterator[str]:
        for found in self._lists:
            yield from (f"{found.file}: {doubt}" for doubt in found.doubts)
        uuids = (f"uuid:{uuid}" for uuid in _UUID.findall(" ".join(volume.keys)))
        keys = {*volume.keys, *uuids} - self._deleted_keys
        for found in self._lists:
            if not keys.isdisjoint(found.mentions):
                yield f"{found.file} mentions it, though not as an entry that can be read"
        if not self._listed:
            yield "None of the lists' entries has a volume in this cluster"
        if self.may_lack_hidden and self._deleted_keys.isdisjoint(volume.keys):
            yield _HIDDEN[self._kind]
        if self._kind == "kubernetes" and self._has_tables and not volume.key("pv:"):
            yield "A table does not show which PersistentVolume has it. Save the list with `-o json`"
        if alias := self._alias(volume):
            field = "`name_id`" if self._kind == "cinder" else "volume handles"
            yield f"It may be {alias.name}, which has no volume here: the list is old, or lacks the {field}"
        if not is_complete:
            yield from self._doubts_of_coverage(volume)
        times = self._times.get(volume.resource)
        if not times or not volume.created:
            yield "It is not known whether it is newer than the lists"
        elif volume.created >= times[-1]:  # type: ignore[operator]
            yield "It is newer than every listed volume, so the lists may be older than it"
        elif self._may_be_cut_off(volume, volume.created <= times[0], is_complete):  # type: ignore[operator]
            yield "It would come after the last entry, so the list may be cut off"
        elif self._kind == "cinder" and self._lacks_oldest:
            yield "The list may be cut off, and a migrated volume's image is newer than its entry"

    @cached_property
    def _lacks_oldest(self) -> bool:
        """Whether a list without a visible end lacks a volume that would come after its last one."""
        if all(found.is_whole for found in self._lists):
            return False
        first = self._times["rbd_image"][0]
        return any(it.created and it.created <= first for it in self._unlisted)  # type: ignore[operator]

    def _doubts_of_coverage(self, volume: Volume) -> Iterator[str]:
        if not self.covers_all:
            yield _PARTIAL[self._kind].replace("It ", "The list ")
        listed, unlisted = self._listed_in[volume.place], self._unlisted_in[volume.place]
        if not listed:
            yield f"The lists have nothing in {volume.place}, which another installation may use"
        elif unlisted > max(listed, FEW):
            yield f"The lists lack most volumes in {volume.place}, so they may be incomplete"

    def _may_be_cut_off(self, volume: Volume, is_oldest: bool, is_complete: bool) -> bool:
        """OpenStack lists the newest first, and a limit leaves no trace. Others sort by name."""
        is_whole = all(found.is_whole for found in self._lists)
        if self._kind in _OF_OPENSTACK:
            return is_oldest and not (is_whole and is_complete)
        key = f"vm:{volume.key('vm:')}" if self._kind == "proxmox" else f"pv:{volume.key('pv:')}"
        return not is_whole and _padded(key) > self._last_keys.get(volume.is_snapshot, "")


def _keys_of_living_entries(lists: Sequence[PlatformList]) -> set[str]:
    entries = (entry for found in lists for entry in found.entries if not entry.is_deleted)
    return {key for entry in entries for key in entry.keys}


def _padded(key: str) -> str:
    """Return a key that sorts the ids of guests as numbers."""
    return f"vm:{key[3:]:0>12}" if key.startswith("vm:") else key


def _kind(volume: Volume) -> str:
    return volume.owner.kind if volume.owner else ""
