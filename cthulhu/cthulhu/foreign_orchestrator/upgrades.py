"""The plans of an upgrade under cephadm, and its risks. `upgrade_steps` describes the stages."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from calamari_agent.protocol.connections import has_new_cephx
from calamari_api.risks import IO_BLOCKED, PGS_INACTIVE, Risk

from ..cluster import advisories
from ..orchestrator.versions import numbers
from ..requests.plan import Command, Plan
from .check import CEPH_TYPES, Check
from .plans import orch, plan_of
from .state import Daemon, State, named
from .upgrade_steps import (
    FIRST_TYPES,
    Selection,
    Stage,
    UpgradeStage,
    before_osds,
    has_same_image,
    upgraded_manager,
)

ALL_BUT_OSDS = (*(kind for kind in CEPH_TYPES if kind != "osd"), "iscsi", "nfs")
"""cephadm refuses these types while an OSD is not upgraded, so it can never get one with them. It
redeploys its monitoring stack, NVMe-oF and SMB with any such upgrade."""


def starting(wanted: Selection) -> Command:
    return orch(
        "upgrade start",
        image=wanted.image,
        ceph_version=None if wanted.image else wanted.version,
        daemon_types=",".join(wanted.types),
        hosts=",".join(wanted.hosts),
        services=",".join(wanted.services),
        limit=wanted.limit,
    )


def needs_stages(state: State, wanted: Selection) -> bool:
    """Return whether cephadm would ask a faulty `ok-to-stop`. The managers answer that, and they
    have the new version by then."""
    has_osds = any(daemon.type == "osd" for daemon in wanted.daemons(state))
    return has_osds and advisories.known().faulty_ok_to_stop.affects(wanted.version)


def risks(check: Check, wanted: Selection) -> list[Risk]:
    """Return the risks of the whole upgrade. Raises as `ClusterView.ask`."""
    chosen = wanted.daemons(check.state)
    objections = check.objections([[name] for name in _restarted(check.state, wanted)])
    objections += check.of_restarted_osds([it.name for it in chosen if it.type == "osd"])
    return [*(objection.risk for objection in objections), *_of_key_rotation(check.state, wanted)]


def _restarted(state: State, wanted: Selection) -> list[str]:
    """Return the daemons other than OSDs that cephadm restarts."""
    names = {daemon.name for daemon in wanted.daemons(state) if daemon.type != "osd"}
    if has_new_cephx(numbers(wanted.version)):  # each of its upgrades rotates their keys
        names.update(daemon.name for daemon in state.daemons if daemon.type in ("mgr", "mon"))
    return sorted(names)


def _of_key_rotation(state: State, wanted: Selection) -> list[Risk]:
    """Return the risk that stages cannot avoid. As soon as all OSDs and MDS daemons are upgraded,
    any upgrade of cephadm ends with `handle_osd_mds_key_rotation`, whatever its filters."""
    is_faulty = advisories.known().faulty_ok_to_stop.affects(wanted.version)
    osds = [daemon for daemon in state.daemons if daemon.type == "osd"]
    if len(osds) < 2 or not (is_faulty and has_new_cephx(numbers(wanted.version))):
        return []
    old = [daemon for daemon in state.daemons if wanted.lacks_version(daemon)]
    left = {daemon.name for daemon in old if daemon.type in (*FIRST_TYPES, "osd", "mds")}
    chosen = {daemon.name for daemon in wanted.daemons(state)}
    stays_old = any(name.startswith(("osd.", "mds.")) for name in left - chosen)
    if stays_old or (wanted.limit is not None and wanted.limit < len(left & chosen)):
        return []
    detail = (
        f"At the end of the upgrade, cephadm {wanted.version} gives each OSD a new key and restarts"
        " it, without waiting for the previous one. It asks only Ceph's faulty `ok-to-stop`, so I/O"
        " on some PGs can stall until an OSD is back"
    )
    return [Risk.of(IO_BLOCKED, detail, ["key-rotation"])]


def first_stage(check: Check, wanted: Selection, accepted: Sequence[str]) -> Plan | None:
    """Return None if all the chosen daemons are upgraded. Raises as `ClusterView.ask`."""
    step = UpgradeStage(stage=Stage.FIRST, wanted=wanted, accepted=list(accepted))
    types = [kind for kind in FIRST_TYPES if kind in (wanted.types or FIRST_TYPES)]
    part = replace(wanted, types=types)
    # Only cephadm can tell whether a given image is the one that runs
    is_due = wanted.image or before_osds(check.state, wanted)
    if types and part.daemons(check.state) and is_due:
        return _by_cephadm(check, step, part, f"the daemons of the types {named(types)}")
    return next_stage(check, step)


def next_stage(check: Check, ended: UpgradeStage, upgraded: int = 0) -> Plan | None:
    """Return None at the end of the upgrade. `upgraded`: the daemons of the stage that has ended."""
    state, wanted = check.state, ended.wanted
    if wanted.limit is not None:
        wanted = replace(wanted, limit=wanted.limit - upgraded)
    if ended.stage is Stage.LAST or (wanted.limit is not None and wanted.limit <= 0):
        return None
    step = UpgradeStage(
        stage=Stage.OSDS, wanted=wanted, accepted=ended.accepted, begins_paused=ended.begins_paused
    )
    old = _old_osds(state, wanted)
    if osds := [daemon for daemon in wanted.daemons(state) if daemon.name in old]:
        host = min(osd.host for osd in osds)
        return _of_host(check, step, [osd for osd in osds if osd.host == host])
    step.stage = Stage.LAST
    part = replace(wanted, types=[it for it in wanted.types or ALL_BUT_OSDS if it != "osd"])
    if part.types and any(daemon.type not in FIRST_TYPES for daemon in part.daemons(state)):
        return _by_cephadm(check, step, part, "the remaining daemons")
    if old:
        return None
    # Only an upgrade of cephadm sets `require_osd_release`, and cleans up its options
    is_whole = not (wanted.types or wanted.hosts or wanted.services)
    types = list(ALL_BUT_OSDS if is_whole else FIRST_TYPES)
    return _by_cephadm(check, step, Selection(wanted.version, wanted.image, types), "the cluster")


def _old_osds(state: State, wanted: Selection) -> set[str]:
    manager = upgraded_manager(state)
    osds = [daemon for daemon in state.daemon_by_name.values() if daemon.type == "osd"]
    if manager is None or not wanted.has_version(manager):
        return {osd.name for osd in osds}
    return {osd.name for osd in osds if not has_same_image(osd, manager)}


def _of_host(check: Check, step: UpgradeStage, osds: list[Daemon]) -> Plan:
    """Plan the stage for these OSDs of one host, or for the first if they cannot stop together.

    They are redeployed, because each `upgrade start` of cephadm 20.2.4 also restarts all monitors and
    managers. Only that command reaches the daemons of an unmanaged service."""
    state, wanted = check.state, step.wanted
    step.host, step.interrupts = osds[0].host, [osd.name for osd in osds]
    manager = upgraded_manager(state)
    if manager is None or any(state.is_unmanaged(osd) for osd in osds):
        part = replace(wanted, types=[] if wanted.services else ["osd"], hosts=[step.host])
        return _by_cephadm(check, step, part, f"the OSDs of {step.host}")
    step.interrupts = step.interrupts[: wanted.limit]
    if any(
        it.code == PGS_INACTIVE and it.needs_person for it in check.objections([step.interrupts])
    ):
        step.interrupts = step.interrupts[:1]
    image = manager.container_image_name
    commands = [orch("daemon redeploy", {"name": name}, image=image) for name in step.interrupts]
    return _plan(check.monitor.fsid, step, f"{named(step.interrupts)} on {step.host}", *commands)


def _by_cephadm(check: Check, step: UpgradeStage, part: Selection, what: str) -> Plan:
    step.part, step.restarted = part, _restarted(check.state, part)
    return _plan(check.monitor.fsid, step, what, starting(part))


def _plan(fsid: str, step: UpgradeStage, what: str, *commands: Command) -> Plan:
    return plan_of(
        step, f"Upgrading {what} to Ceph {step.wanted.version}", ["orchestrator", fsid], *commands
    )
