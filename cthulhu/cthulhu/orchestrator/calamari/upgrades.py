"""The upgrade methods of the orchestrator interface. Upgrades use the hosts' packages."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_api.resources.orchestrator import StartUpgrade

from ..actions import available, upgrades
from ..interface import Completion, OrchestratorValidationError
from ..interface.upgrades import UpgradeStatusSpec
from ..pending_changes import of_upgrade
from ..scheduler import matching
from ..specs import PlacementSpec
from ..steps.interruptions import words_of_upgrade
from ..steps.upgrade import all_daemons, outdated
from .base import AdapterBase, in_background, lines

NO_IMAGE = "Daemons run from packages here, not from an image"


class UpgradeAdapter(AdapterBase):
    def upgrade_available(self) -> Completion[list[str]]:
        return in_background(lambda: available.row_of(self._engine, self.fsid).available)

    def upgrade_ls(
        self, image: str | None = None, tags: bool = False, show_all_versions: bool = False
    ) -> Completion[dict[str, Any]]:
        def listed() -> dict[str, Any]:
            if image:
                raise OrchestratorValidationError(f"{NO_IMAGE}: leave out --image")
            row = available.row_of(self._engine, self.fsid)
            show_all = tags or show_all_versions
            every = [each.version for each in row.versions]
            return {
                "tags" if tags else "versions": every if show_all else row.available,
                "running": row.running,
                "details": msgspec.to_builtins(row.versions),
                "hosts": msgspec.to_builtins(row.hosts),
            }

        return in_background(listed)

    def upgrade_check(
        self, image: str | None = None, version: str | None = None
    ) -> Completion[str]:
        def check() -> str:
            snapshot = self._snapshot()
            given = StartUpgrade(_version(image, version))
            with self._or_run("upgrade", "start", given.version):
                upgrade = upgrades.checked(self._engine, snapshot, given)
            return lines(
                [f"{step.headline}. {step.effect}" for step in of_upgrade(snapshot, upgrade)]
                or ["Nothing to do"]
            )

        return self._read(check)

    def upgrade_start(
        self,
        image: str | None = None,
        version: str | None = None,
        daemon_types: list[str] | None = None,
        hosts: str | None = None,
        services: list[str] | None = None,
        limit: int | None = None,
    ) -> Completion[str]:
        def start() -> str:
            names = []
            if hosts:
                found = matching(
                    PlacementSpec.from_string(hosts), list(self._snapshot().hosts.values())
                )
                names = [host.name for host in found] or [hosts]
            only = list(daemon_types or ()), names, list(services or ()), limit
            given = StartUpgrade(_version(image, version), *only)
            with self._or_run(*words_of_upgrade(given.given())):
                upgrades.start(self._engine, self.fsid, given)
            return f"Initiating upgrade to {version}"

        def progress() -> float:
            row = upgrades.row_of(self._engine, self._snapshot())
            if row is None:
                return 1.0
            done = row.done + row.keys_done
            return done / (done + len(row.left) + len(row.keys_left) + 1)

        return self._write(f"Upgrading to {version}", start, progress)

    def upgrade_pause(self) -> Completion[str]:
        return self._control("pause", "Paused the upgrade")

    def upgrade_resume(self) -> Completion[str]:
        return self._control("resume", "Resumed the upgrade")

    def upgrade_stop(self) -> Completion[str]:
        return self._control("stop", "Stopped the upgrade")

    def _control(self, verb: str, message: str) -> Completion[str]:
        return self._read(
            lambda: upgrades.control(self._engine, self.fsid, verb, self.caller.user)
        ).then(lambda _: message)

    def upgrade_status(self) -> Completion[UpgradeStatusSpec]:
        def status() -> UpgradeStatusSpec:
            snapshot = self._snapshot()
            row = upgrades.row_of(self._engine, snapshot)
            if row is None:
                return UpgradeStatusSpec()
            old = {daemon.type for _, daemon in outdated(snapshot, row.version)}
            done, left, what = row.done, row.left, "daemons upgraded"
            if row.phase == "keys":
                done, left, what = row.keys_done, row.keys_left, "keys rotated"
            return UpgradeStatusSpec(
                in_progress=True,
                target_image=row.version,
                services_complete=sorted(
                    {daemon.type for _, daemon in all_daemons(snapshot)} - old
                ),
                which=f"Next: {', '.join(left[:5])}",
                progress=f"{done}/{done + len(left)} {what}",
                message=row.why,
                is_paused=row.paused,
            )

        return self._read(status)


def _version(image: str | None, version: str | None) -> str:
    if image or not version:
        raise OrchestratorValidationError(f"{NO_IMAGE}: give --ceph-version")
    return version.removeprefix("v")
