"""OSDs: made, removed, replaced; and their disks."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ...persistence.orchestrator import OsdRemoval
from ..actions import disks, osds
from ..drives import NewOsd
from ..interface import Completion, DeviceLightLoc, OrchestratorError, OrchestratorValidationError
from ..interface.osds import OsdRemovalStatus
from ..scheduler import matching
from ..snapshot import ClusterSnapshot, HostState
from ..specs import DriveGroupSpec
from ..steps.access import why_not_yet
from ..steps.osds import choice_on
from ..steps.removals import phase_of
from ..steps.step import on_host
from .base import AdapterBase, lines

LIGHTS = ("ident", "fault")


class OsdAdapter(AdapterBase):
    def create_osds(self, drive_group: DriveGroupSpec) -> Completion[str]:
        """Says of each disk what becomes of it. An id that is claimed comes back with its place."""
        told: list[str] = []

        def submit() -> list[str]:
            drive_group.validate()
            requests: list[str] = []
            for host, new in self._chosen(drive_group, told):
                told.append(f"Creating an OSD on {host.name}:{new.data}")
                request = self._make(host, new, drive_group.service_name())
                requests += [request] if request else []
            if not any(line.startswith("Creating") for line in told):
                raise OrchestratorError(
                    lines(["No OSD can be made", *(told or ["No host matches"])])
                )
            return requests

        return self._ask("Creating OSDs", submit, told).then(lines)

    def _chosen(
        self, group: DriveGroupSpec, notes: list[str]
    ) -> Iterator[tuple[HostState, NewOsd]]:
        snapshot = self._snapshot()
        for host in matching(group.placement, list(snapshot.hosts.values())):
            if why := why_not_yet(host):
                notes.append(why)
                continue
            choice = choice_on(snapshot, group, host)
            notes += [f"{host.name}: {note}" for note in choice.notes]
            yield from ((host, new) for new in choice.osds)

    def _make(self, host: HostState, new: NewOsd, service: str) -> str | None:
        """The request; None when the OSD's own removal goes on with the new disk."""
        for removal in self._snapshot().removals:
            if removal.osd_id == new.id and removal.replace:
                osds.choose_disk(self._engine, removal, new.data)
                return None
        return osds.make(self._engine, self.fsid, host.name, new, service, self.caller)

    def remove_osds(
        self,
        osd_ids: list[str],
        replace: bool = False,
        force: bool = False,
        zap: bool = False,
        no_destroy: bool = False,
        *,
        destroy: bool = False,
    ) -> Completion[str]:
        if zap and no_destroy:
            raise OrchestratorValidationError(
                "`zap` wipes the disk with its volumes, `no_destroy` keeps them. Give one"
            )
        attributes = {"replace": replace or destroy, "force": force, "zap": zap}

        def remove() -> str:
            snapshot = self._snapshot()
            known = snapshot.osd_map.osd_by_id if snapshot.osd_map else {}
            going = [removal.osd_id for removal in snapshot.removals]
            for osd in osd_ids:  # all of them, before anything is done
                if not str(osd).isdecimal() or int(osd) not in known:
                    raise OrchestratorError(f"There is no osd.{osd}")
                if int(osd) in going:
                    raise OrchestratorError(f"osd.{osd} is being removed already")
            for osd in osd_ids:
                osds.remove(self._engine, self.fsid, int(osd), attributes, self.caller)
            return "Scheduled OSD(s) for removal"

        return self._write(
            f"Removing osd.{', osd.'.join(map(str, osd_ids))}",
            remove,
            lambda: 1 - len(self._removals(osd_ids)) / max(len(osd_ids), 1),
        )

    def stop_remove_osds(self, osd_ids: list[str]) -> Completion[str]:
        def stop() -> str:
            for removal in self._removals(osd_ids):
                osds.stay(self._engine, removal, self.caller)
            return "Stopped OSD(s) removal"

        return self._read(stop)

    def _removals(self, osd_ids: list[str]) -> list[OsdRemoval]:
        wanted = {str(osd) for osd in osd_ids}
        return [removal for removal in self._snapshot().removals if str(removal.osd_id) in wanted]

    def remove_osds_status(self) -> Completion[list[OsdRemovalStatus]]:
        def status() -> list[OsdRemovalStatus]:
            snapshot = self._snapshot()
            return [_status(snapshot, removal) for removal in snapshot.removals]

        return self._read(status)

    def zap_device(self, host: str, path: str) -> Completion[str]:
        headline = f"Wiping {path} on {host}"

        def submit() -> list[str]:
            there = self._host(host)
            disk = disks.disk_of(there, path)
            return [disks.wipe(self._engine, self.fsid, there, disk, None, self.caller)]

        return self._ask(headline, submit, f"{headline}...")

    def blink_device_light(
        self, ident_fault: str, on: bool, locations: list[DeviceLightLoc]
    ) -> Completion[list[str]]:
        if ident_fault not in LIGHTS:
            raise OrchestratorValidationError(f"{ident_fault} is none of {', '.join(LIGHTS)}")
        word = "on" if on else "off"
        texts = [f"Set {ident_fault} light for {at.host}: {word}" for at in locations]

        def submit() -> list[str]:
            return [
                self._on_disk(at.host, at.path or at.dev, "light", text, light=ident_fault, on=on)
                for at, text in zip(locations, texts, strict=True)
            ]

        return self._ask(f"Switching {ident_fault} lights {word}", submit, texts)

    def _on_disk(self, host: str, path: str, function: str, headline: str, **more: Any) -> str:
        given = {"path": path, **more}
        step = on_host(
            self._snapshot(),
            self._host(host),
            function,
            given,
            headline,
            key="",
            about=f"{host}:{path}",
            resource="disk",
        )
        return self._engine.requests.submit(self.fsid, step.plan, self.caller)


def _status(snapshot: ClusterSnapshot, removal: OsdRemoval) -> OsdRemovalStatus:
    told = snapshot.safe.get(removal.osd_id)
    counted = re.search(r"(\d+) pgs", (told.reason or "") if told else "")
    return OsdRemovalStatus(
        osd_id=removal.osd_id,
        hostname=removal.host,
        replace=removal.replace,
        force=removal.force,
        zap=removal.zap,
        drain_started_at=removal.started_at,
        phase=str(phase_of(snapshot, removal)).replace("_", " "),
        pgs=int(counted[1]) if counted else None,
    )
