"""What Ceph's release notes demand of a cluster before it is upgraded. Monitors cannot go back.

What is not known counts as not met.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from calamari_agent.protocol.connections import NEW_CEPHX

from ..cluster.osd_map import OsdMap
from ..errors import listed
from .daemon_types import TYPES
from .snapshot import ClusterSnapshot
from .versions import MAX_JUMP, RELEASES, numbers, plain, running

NO_LEVELDB, NO_FILESTORE, NO_DEVDAX = 17, 18, 21
"""The first releases without them."""
_named = partial(listed, most=10)


def unmet(snapshot: ClusterSnapshot, version: str) -> list[str]:
    """Why the cluster cannot be upgraded to this version yet, each with a remedy."""
    target, there = numbers(version), [numbers(each) for each in running(snapshot)]
    reasons = list(_newer_packages(snapshot, version))
    if there and there[0][0] >= target[0]:
        return reasons
    if not snapshot.current or snapshot.osd_map is None or not there:
        return ["No monitor is in contact, so it is not known whether the cluster can be upgraded"]
    return [
        *reasons,
        *_cephx(there, target),
        *_osd_release(snapshot.osd_map, there[0][0], target[0]),
        *_monitors(snapshot, target[0]),
        *_osds(snapshot, snapshot.osd_map, target[0]),
        *_devdax(snapshot.osd_map, target[0]),
    ]


def _newer_packages(snapshot: ClusterSnapshot, version: str) -> Iterator[str]:
    names = {TYPES[kind].packages[0] for kind in ("mon", "mgr", "crash", "osd", "mds", "rgw")}
    newer = {
        host.name: has
        for host in snapshot.hosts.values()
        if host.report and host.daemons(snapshot.fsid)
        for name, has in host.report.packages.items()
        if name in names and numbers(has) > numbers(version)
    }
    if newer:
        newest = plain(max(newer.values(), key=numbers))
        yield f"Newer packages are installed on {_named(list(newer))}: ask for {newest} or later"


def _cephx(there: list[tuple[int, ...]], target: tuple[int, ...]) -> Iterator[str]:
    needed = NEW_CEPHX.get(target[0])
    if needed is None or target >= numbers(needed):
        return
    for release, first in NEW_CEPHX.items():
        if any(numbers(first) <= each < (release + 1,) for each in there):
            yield (
                f"Ceph {first} and later cannot go to {target[0]} before {needed}: ask for "
                f"{needed} or later"
            )
            return


def _osd_release(osd_map: OsdMap, oldest: int, target: int) -> Iterator[str]:
    """The monitors count the two releases from this flag, not from what runs."""
    needed = chr(ord("a") + target - MAX_JUMP - 1)  # the nth release begins with the nth letter
    if not osd_map.is_at_least(needed):
        yield (
            f"require_osd_release is {osd_map.require_osd_release or 'not known'}, so OSDs of Ceph "
            f"{target} could not join: run `ceph osd require-osd-release {RELEASES[oldest]}`"
        )


def _monitors(snapshot: ClusterSnapshot, target: int) -> Iterator[str]:
    reports = {
        mon.name: snapshot.daemon(mon.host or "", f"mon.{mon.name}") for mon in snapshot.mons
    }
    stores = {
        f"mon.{name}": report.kv_store if report else None
        for name, report in reports.items()
        if not (report and report.version and numbers(report.version)[0] >= target)
    }
    # min_mon_release rises only when all are in the quorum
    if stores and (absent := [f"mon.{mon.name}" for mon in snapshot.mons if not mon.in_quorum]):
        yield f"The quorum lacks {_named(absent)}: start or remove each"
    if target < NO_LEVELDB:
        return
    if old := [name for name, store in stores.items() if store == "leveldb"]:
        yield (
            f"Ceph {target} has no LevelDB, which is the store of {_named(old)}: remove each and "
            "deploy it again, one at a time"
        )
    if unknown := [name for name, store in stores.items() if store is None]:
        yield (
            f"Ceph {target} has no LevelDB, and the store of {_named(unknown)} is not known: each "
            "needs a managed host that reports, and the file kv_backend in its data directory"
        )


def _osds(snapshot: ClusterSnapshot, osd_map: OsdMap, target: int) -> Iterator[str]:
    if target < NO_LEVELDB:
        return
    by_id = {each.id: each.osd_objectstore for each in osd_map.osd_metadata}
    stores = {f"osd.{osd.id}": by_id.get(osd.id) for osd in osd_map.osds if not osd.destroyed}
    old = [name for name, store in stores.items() if store == "filestore"]
    what = f"Ceph {target} has no FileStore, which is the store of"
    if target < NO_FILESTORE:
        daemons = (each for _, each in snapshot.all_daemons())
        rocksdb = {each.name for each in daemons if each.kv_store == "rocksdb"}
        old = [name for name in old if name not in rocksdb]
        what = f"Ceph {target} has no LevelDB, and RocksDB was not found in the FileStore of"
    if old:
        yield f"{what} {_named(old)}: replace each with a BlueStore OSD"
    if unknown := [name for name, store in stores.items() if not store]:
        yield f"The object store of {_named(unknown)} is not known: start each once, or purge it"


def _devdax(osd_map: OsdMap, target: int) -> Iterator[str]:
    """Only BlueStore's PMEM backend could open a character device."""
    if target < NO_DEVDAX:
        return
    alive = {osd.id for osd in osd_map.osds if not osd.destroyed}
    names = [
        f"osd.{each.id}"
        for each in osd_map.osd_metadata
        if each.id in alive and "chardevice" in each.access_modes
    ]
    if names:
        yield (
            f"Ceph {target} cannot open the devdax namespace of {_named(names)}: replace each "
            "with an OSD on a block device, such as an fsdax namespace"
        )
