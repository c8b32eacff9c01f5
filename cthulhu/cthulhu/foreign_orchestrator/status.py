"""The resource `orchestrator`, with upgrades."""

from __future__ import annotations

import re
from typing import Any

from calamari_agent.protocol.orchestrator import CEPHADM
from calamari_api.inputs import UNSET
from calamari_api.resources import orchestrator as api

from ..base.clock import from_epoch, iso
from ..errors import CalamariError, Conflict, Invalid, NotFound
from ..orchestrator import prerequisites, versions
from ..orchestrator.actions.clusters import work_rows
from ..orchestrator.actions.upgrades import require_risks_accepted
from ..orchestrator.engine import RESOURCES
from ..orchestrator.prerequisites import NO_LEVELDB
from ..persistence import requests as journal
from ..requests.caller import Caller
from ..requests.plan import Command
from ..requests.user_request import UserRequest
from ..work.claims import VERSION, HeldByWork
from . import upgrades
from .check import CEPH_TYPES, Check, snapshot_of
from .cluster import ForeignCluster, in_progress
from .clusters import ForeignClusters
from .osd_progress import names_of
from .osd_steps import ALWAYS_WIPES
from .plans import orch, plan_of
from .resource import Call, ForeignResource
from .state import PAUSED, State
from .steps import Switch
from .stored_steps import step_of
from .upgrade_steps import (
    IS_PAUSED,
    Selection,
    Stage,
    UpgradeStage,
    has_same_image,
    upgraded_manager,
)

UPGRADED_TYPES = (
    *CEPH_TYPES,
    *("iscsi", "nfs", "nvmeof", "smb"),
    *("node-exporter", "prometheus", "alertmanager", "grafana", "loki", "promtail"),
)
HEADLINES = {
    "pause": "Pausing cephadm",
    "resume": "Resuming cephadm",
    "upgrade pause": "Pausing the upgrade",
    "upgrade resume": "Resuming the upgrade",
    "upgrade stop": "Stopping the upgrade",
}


class ForeignStatus(ForeignResource):
    name = "orchestrator"

    @classmethod
    def cluster_of(cls, clusters: ForeignClusters, call: Call) -> ForeignCluster | None:
        """What an earlier release has stored can still be dropped."""
        is_own = call.verb == "apply" and call.arguments[1] in (
            "give_up",
            "redeem",
            "remove_module",
        )
        return None if is_own or call.verb == "list" else clusters.of(call.arguments[0])

    def rows(self) -> list[api.OrchestratorRow]:
        cluster = self.cluster
        try:
            cached = cluster.recent()
        except CalamariError as error:
            state, checked_at, unknown = State(), None, [error.detail]
        else:
            state, checked_at = cached.value, iso(from_epoch(cached.when))
            unknown = [f"{cluster.backend} does not answer now"] if cached.stale else []
        why_not, upgrade = cluster.why_no_commands, _upgrade_row(state)
        for request, stage in cluster.stages()[-1:]:
            upgrade = _row_of_stage(state, request, stage)
        why_upgrade_unknown = unknown[0] if unknown else state.unread.get("upgrade", "")
        if cluster.backend != CEPHADM:
            why_upgrade_unknown = "Rook does not report its upgrades to Ceph"
        commands = ["start_upgrade"]
        if upgrade:
            commands = ["resume_upgrade" if upgrade.paused else "pause_upgrade", "stop_upgrade"]
        row = api.OrchestratorRow(
            id=cluster.fsid,
            name=cluster.monitor.name,
            paused=state.paused,
            max_parallel_osds=1,
            hosts=len(state.hosts),
            hosts_offline=sum(host.offline for host in state.hosts),
            waiting=[],
            working=work_rows(cluster.engine, cluster.fsid),
            upgrade=upgrade,
            mgr_module=api.BackendRow("absent", "", None, None, False),
            backend=cluster.backend,
            commands=[] if why_not else [*commands, "update"],
            creates=[] if why_not else ["osd_removal"],
            why_no_commands=why_not,
            unknown=[*unknown, *dict.fromkeys(state.unread.values())],
            checked_at=checked_at,
            why_upgrade_unknown=why_upgrade_unknown,
        )
        return [row]

    def detail(self, identifier: str, name: str, query: object) -> api.CephVersionsRow:
        """Only a registry knows which versions there are."""
        if name != "versions":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        snapshot = snapshot_of(self.cluster.monitor, self.cluster.recent().value)
        return api.CephVersionsRow(versions.running(snapshot)[::-1], [], [], [])

    def update(self, identifier: str, given: api.OrchestratorUpdate, caller: Caller) -> Any:
        with self.cluster.changing() as check:
            if given.max_parallel_osds not in (UNSET, 1):
                what = "Calamari restarts the OSDs of cephadm one at a time"
                raise Invalid(what, field="max_parallel_osds")
            if given.paused in (UNSET, check.state.paused):
                return self.get(identifier)
            words = "pause" if given.paused else "resume"
            request = self._switch(check, words, HEADLINES[words], orch(words), caller)
        return self._after(request)

    def apply(self, identifier: str, command: str, arguments: Any, caller: Caller) -> Any:
        if not command.endswith("_upgrade"):
            raise self._refusal(command, identifier)
        words = f"upgrade {command.removesuffix('_upgrade')}"
        with self.cluster.changing() as check:
            if command in ("start_upgrade", "resume_upgrade"):
                self._require_quiet(check.state)
            if isinstance(arguments, api.StartUpgrade):
                request = self._start(check, arguments, caller)
            elif not (check.state.upgrade or self.cluster.stages()):
                raise Conflict("No upgrade is in progress")
            else:
                request = ""
                if check.state.upgrade:
                    request = self._switch(check, words, HEADLINES[words], orch(words), caller)
                self._switch_stages(command)
                self.cluster.remember(check.state)
        return self._after(request)

    def _switch_stages(self, command: str) -> None:
        """Pause, resume or stop the stages. OSDs that cephadm has been given are still upgraded."""
        for request, _ in self.cluster.stages():
            if command == "stop_upgrade":
                self.cluster.engine.requests.cancel(request.id)
                continue
            record = request.record
            record.progress = {**record.progress, IS_PAUSED: command == "pause_upgrade"}
            self.cluster.store.run(journal.save, request.id, {"progress": record.progress})
        self.cluster.monitor.view.announce(RESOURCES)

    def _require_quiet(self, state: State) -> None:
        """cephadm's own check does not know of the stops that it has only scheduled."""
        if state.paused:
            raise Conflict(PAUSED)
        if holder := self.cluster.engine.work.claims(self.cluster.fsid).holder_of(VERSION):
            raise HeldByWork(f"{holder.holding(VERSION)}. Wait for that work, or end it")
        for request, step in self.cluster.steps():
            if step.interrupts and not isinstance(step, UpgradeStage):
                raise in_progress(request)

    def _start(self, check: Check, given: api.StartUpgrade, caller: Caller) -> str:
        """Submit the upgrade or its first stage, and return the request. Raises Invalid, Conflict."""
        self._require_possible(check, given)
        image, accepted = given.image or "", list(given.override.accepted)
        wanted = Selection(
            given.version, image, given.types, given.hosts, given.services, given.limit
        )
        if upgrades.needs_stages(check.state, wanted):
            plan = upgrades.first_stage(check, wanted, accepted)
        else:
            plan = plan_of(
                Switch(command="upgrade start", accepted=accepted),
                f"Starting the upgrade to Ceph {given.version}",
                [self.name, self.cluster.fsid],
                upgrades.starting(wanted),
            )
        if plan is None:
            raise Conflict(f"These daemons already run Ceph {given.version}")
        self.cluster.require(check, step_of(plan))
        snapshot = snapshot_of(self.cluster.monitor, check.state)
        outages = upgrades.risks(check, wanted)
        require_risks_accepted(self.cluster.engine, snapshot, given, "version", outages)
        return self.cluster.submit(check, plan, caller)

    def _require_possible(self, check: Check, given: api.StartUpgrade) -> None:
        state, snapshot = check.state, snapshot_of(self.cluster.monitor, check.state)
        versions.check(snapshot, given.version, "version")
        for field, names, known in (
            ("types", given.types, set(UPGRADED_TYPES)),
            ("hosts", given.hosts, state.host_by_name.keys()),
            ("services", given.services, state.service_by_name.keys()),
        ):
            if wrong := set(names) - known:
                raise Invalid(f"{min(wrong)} is not one of the cluster's {field}", field=field)
        service_types = {state.service_by_name[name].type for name in given.services}
        if len(service_types) > 1 or (service_types and given.types):
            what = "cephadm takes either types, or services that all have the same type"
            raise Invalid(what, field="services")
        if reasons := prerequisites.unmet(snapshot, given.version):
            if versions.numbers(min(versions.running(snapshot), default="")) < (NO_LEVELDB,):
                reasons.append("If you have checked that yourself, use `ceph orch upgrade start`")
            raise Conflict(". ".join(reasons), field="version")
        targets = [step.wanted.version for _, step in self.cluster.stages()]
        if targets or state.upgrade:
            target = targets[0] if targets else state.upgrade and state.upgrade.target_image
            raise Conflict(f"An upgrade to {target} is in progress: stop it first")
        _require_no_new_wipes(state, given.version)

    def _switch(
        self, check: Check, words: str, headline: str, command: Command, caller: Caller
    ) -> str:
        plan = plan_of(Switch(command=words), headline, [self.name, self.cluster.fsid], command)
        return self.cluster.submit(check, plan, caller)

    def _after(self, request: str) -> api.OrchestratorRow:
        if request:
            self.cluster.await_briefly(request)
        return self.rows()[0]


def _require_no_new_wipes(state: State, version: str) -> None:
    unwiped = [removal.osd_id for removal in state.removals if removal.replace and not removal.zap]
    if unwiped and versions.numbers(version) >= (ALWAYS_WIPES,):
        raise Conflict(
            f"The replacement of {names_of(unwiped)} is to keep the old disk, which cephadm {version}"
            " would wipe: wait for the replacement, or cancel it"
        )


def _row_of_stage(state: State, request: UserRequest, stage: UpgradeStage) -> api.UpgradeRow:
    """Return the row of the whole upgrade. cephadm knows at most of the present stage."""
    wanted, manager = stage.wanted, upgraded_manager(state)
    chosen = wanted.daemons(state)
    daemons = [daemon for kind in CEPH_TYPES for daemon in chosen if daemon.type == kind]
    if manager and stage.stage is not Stage.FIRST:
        image = manager.container_image_name
        left = [daemon for daemon in daemons if not has_same_image(daemon, manager)]
    else:
        image = (state.upgrade and state.upgrade.target_image) or wanted.image
        left = [daemon for daemon in daemons if not wanted.has_version(daemon)]
    return api.UpgradeRow(
        version=wanted.version,
        done=len(daemons) - len(left),
        left=[daemon.name for daemon in left],
        paused=state.upgrade.is_paused if state.upgrade else stage.is_paused(request),
        why=f"{request.plan.headline}: {request.record.status}",
        image=image or None,
    )


def _upgrade_row(state: State) -> api.UpgradeRow | None:
    if (upgrade := state.upgrade) is None:
        return None
    image = upgrade.target_image or ""
    daemons = [it for kind in CEPH_TYPES for it in state.daemon_by_name.values() if it.type == kind]
    left = [
        it for it in daemons if image not in (it.container_image_name, *it.container_image_digests)
    ]
    names = {daemon.name for daemon in left}
    # cephadm replaces the image's tag with its digest
    tags = re.findall(r":v(\d+\.\d+\.\d+)", image)
    upgraded = [it.version for it in daemons if it.version and it.name not in names]
    done = re.match(r"\d+", upgrade.progress or "")
    return api.UpgradeRow(
        version=next(iter(tags + upgraded), image),
        done=int(done[0]) if done else len(daemons) - len(left),
        left=[daemon.name for daemon in left],
        paused=upgrade.is_paused,
        why=upgrade.message or "",
        image=image,
    )
