"""CephFS during an upgrade: MDS daemons of two versions must never serve one file system.

Before the first of them restarts, each file system goes down to one rank without standby-replay.
What it had is in the database before it is changed, and is restored however the upgrade ends.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ...requests.plan import Command, Plan
from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot
from ..versions import numbers
from .step import UPGRADE, Finding, Finished, Step, Wait, by_monitors

SAVED = "before upgrade "
"""Annotation of each setting to restore, with its value."""
DURING = {"allow_standby_replay": "false", "max_mds": "1"}
"""In the order in which they are set."""
SKIP_SANITY = "mon_mds_skip_sanity"
LAST_OLD_MAP = (16, 2, 5)
"""Later monitors abort on an FSMap this old, unless they skip the sanity check."""


@dataclass(frozen=True)
class Setting:
    """Of one file system, as the map has it now."""

    fs_id: int
    fs_name: str
    name: str
    value: str

    @property
    def key(self) -> str:
        return f"{SAVED}{self.fs_id} {self.name}"

    @property
    def is_in_the_way(self) -> bool:
        """A file system with `max_mds` 0 is down, and stays so."""
        return self.value not in (DURING[self.name], "0")


def settings(snapshot: ClusterSnapshot) -> list[Setting]:
    return [
        Setting(system.id, system.mdsmap.fs_name, name, str(getattr(system.mdsmap, name)).lower())
        for system in (snapshot.mds_map.filesystems if snapshot.mds_map else ())
        for name in DURING
    ]


def active(snapshot: ClusterSnapshot) -> set[str]:
    """The daemons that hold a rank."""
    daemons = snapshot.mds_map.daemons if snapshot.mds_map else {}
    return {f"mds.{name}" for name, mds in daemons.items() if "standby" not in mds.state}


def planned(snapshot: ClusterSnapshot) -> tuple[list[str], list[str]]:
    """Headlines of what is still to be done before the restarts, and after them."""
    before, after = [], []
    for setting in settings(snapshot):
        what = f"{setting.name} of {setting.fs_name}"
        if setting.is_in_the_way:
            before.append(f"Set {what} to {DURING[setting.name]}")
        if setting.is_in_the_way or setting.key in snapshot.cluster.annotations:
            after.append(f"Restore {what}")
    return before, after[::-1]


def prepare(snapshot: ClusterSnapshot, daemon: DaemonReport) -> Finding | None:
    """What has to come before the restart of this daemon."""
    if (
        daemon.type == "mon"
        and _has_old_map(snapshot)
        and SAVED + SKIP_SANITY not in snapshot.cluster.annotations
    ):
        # The old monitors do not know the option
        given = {"who": "mon", "name": SKIP_SANITY, "value": "true", "force": True}
        step = _step(f"Setting {SKIP_SANITY}", "rados", ("config set", given))
        return step.annotating(SAVED + SKIP_SANITY, "false")
    if daemon.type != "mds":
        return None
    if snapshot.mds_map is None:
        return Wait(UPGRADE, "The FSMap is not known yet")
    for setting in settings(snapshot):
        if setting.is_in_the_way:
            step = _set("Setting", setting, DURING[setting.name])
            return replace(step, annotate_first=(setting.key, setting.value))
    for ranks in (system.mdsmap for system in snapshot.mds_map.filesystems):
        states = [mds.state for mds in ranks.info.values()]
        if len(ranks.in_) > 1 or states not in ([], ["up:active"]):
            now = ", ".join(f"mds.{mds.name} is {mds.state}" for mds in ranks.info.values())
            return Wait(UPGRADE, f"{ranks.fs_name} is not down to one active rank yet: {now}")
    return None


def restore(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    """Restore the saved settings once no MDS is left to restart."""
    saved = {
        key: value for key, value in snapshot.cluster.annotations.items() if key.startswith(SAVED)
    }
    if not saved or not snapshot.current or snapshot.mds_map is None:
        return
    if saved.pop(SAVED + SKIP_SANITY, None) and not _needs_skip_sanity(snapshot):
        command = ("config rm", {"who": "mon", "name": SKIP_SANITY})
        yield _step(f"Unsetting {SKIP_SANITY}", "rados", command).annotating(
            SAVED + SKIP_SANITY, None
        )
    servers = _daemons(snapshot, "mds")
    versions = sorted({each.version for each in servers if each.version}, key=numbers)
    for setting in reversed(settings(snapshot)):
        before = saved.pop(setting.key, None)
        if before is None or any(each.state == "starting" for each in servers):
            continue
        if setting.value not in (before, DURING[setting.name]):
            yield Finished(setting.key)  # an operator has chosen another value since
        elif len(versions) <= 1:
            yield _set("Restoring", setting, before).annotating(setting.key, None)
        elif setting.value != before:
            yield Wait(
                UPGRADE,
                f"{setting.name} of {setting.fs_name} is restored to {before} when the MDS "
                f"daemons run one version, not {' and '.join(versions)}: upgrade the rest of them",
            )
    yield from map(Finished, saved)  # of file systems that are gone


def _daemons(snapshot: ClusterSnapshot, *types: str) -> list[DaemonReport]:
    return [d for _, d in snapshot.all_daemons() if d.type in types]


def _has_old_map(snapshot: ClusterSnapshot) -> bool:
    versions = [numbers(each.version) for each in _daemons(snapshot, "mon", "mds") if each.version]
    return bool(settings(snapshot)) and any(each <= LAST_OLD_MAP for each in versions)


def _needs_skip_sanity(snapshot: ClusterSnapshot) -> bool:
    has_new = any(numbers(mon.version or "") > LAST_OLD_MAP for mon in _daemons(snapshot, "mon"))
    return _has_old_map(snapshot) and (has_new or snapshot.cluster.upgrade is not None)


def _set(verb: str, setting: Setting, value: str) -> Step:
    given = {"fs_name": setting.fs_name, "var": setting.name, "val": value}
    headline = f"{verb} {setting.name} of {setting.fs_name} to {value}"
    return _step(headline, "mds_map", ("fs set", given))


def _step(headline: str, kind: str, command: Command) -> Step:
    plan = Plan(kind=kind, headline=headline, commands=[command], about=["orchestrator", UPGRADE])
    return by_monitors(plan, key=f"{UPGRADE} cephfs", about=UPGRADE)
