"""The OSD and disk methods of the orchestrator interface."""

from __future__ import annotations

import re
from functools import partial

from calamari_api.resources.disk import LIGHTS, Light
from calamari_api.resources.osd_removal import OsdRemovalCreate
from calamari_api.risks import DATA_LOST, Override

from ...persistence.orchestrator import OsdRemoval
from ..actions import disks, osds
from ..interface import Completion, DeviceLightLoc, OrchestratorValidationError
from ..interface.osds import OsdRemovalStatus
from ..snapshot import ClusterSnapshot
from ..specs import DriveGroupSpec
from ..steps.removals import phase_of
from .base import AdapterBase, lines


class OsdAdapter(AdapterBase):
    def create_osds(self, drive_group: DriveGroupSpec) -> Completion[str]:
        """Reports the outcome for each disk. A claimed id keeps its CRUSH position."""
        report: list[str] = []

        def submit() -> list[str]:
            return osds.create_from(self._engine, self.fsid, drive_group, report, self.caller)

        return self._ask("Creating OSDs", submit, report).then(lines)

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
        how = {"replace": replace or destroy, "zap": zap}

        def remove() -> str:
            override = Override(accepted=OsdRemovalCreate.forces if force else ())
            if not (how["replace"] or force):
                ids = [int(osd) for osd in osd_ids if str(osd).isdecimal()]
                with self._or_run("osd", "remove", *map(str, ids), *["--zap"] * zap):
                    osds.require_drainable(self._snapshot(), ids, override)
            osds.remove(self._engine, self.fsid, osd_ids, self.caller, override=override, **how)
            return "Scheduled OSD(s) for removal"

        return self._write(
            f"Removing osd.{', osd.'.join(map(str, osd_ids))}",
            remove,
            lambda: 1 - len(self._removals(osd_ids)) / max(len(osd_ids), 1),
        )

    def stop_remove_osds(self, osd_ids: list[str]) -> Completion[str]:
        def stop() -> str:
            for removal in self._removals(osd_ids):
                osds.stop_removal(self._engine, removal, self.caller)
            return "Stopped OSD(s) removal"

        return self._read(stop)

    def _removals(self, osd_ids: list[str]) -> list[OsdRemoval]:
        ids = {str(osd) for osd in osd_ids}
        return [removal for removal in self._snapshot().removals if str(removal.osd_id) in ids]

    def remove_osds_status(self) -> Completion[list[OsdRemovalStatus]]:
        def status() -> list[OsdRemovalStatus]:
            snapshot = self._snapshot()
            return [_status(snapshot, removal) for removal in snapshot.removals]

        return self._read(status)

    def zap_device(self, host: str, path: str) -> Completion[str]:
        headline = f"Wiping {path} on {host}"
        released = Override(accepted=(DATA_LOST,))  # Ceph calls this only with `--force`

        def submit() -> list[str]:
            there = self._host(host)
            disk = disks.disk_of(there, path)
            return [disks.wipe(self._engine, self.fsid, there, disk, None, self.caller, released)]

        return self._ask(headline, submit, f"{headline}...")

    def blink_device_light(
        self, ident_fault: str, on: bool, locations: list[DeviceLightLoc]
    ) -> Completion[list[str]]:
        if ident_fault not in LIGHTS:
            raise OrchestratorValidationError(f"{ident_fault} is not one of {', '.join(LIGHTS)}")
        word, switch = "on" if on else "off", Light(ident_fault, on)
        texts = [f"Set {ident_fault} light for {at.host}: {word}" for at in locations]

        def submit() -> list[str]:
            light = partial(disks.light, self._engine, self.fsid, switch=switch, caller=self.caller)
            return [light(self._host(at.host), at.path or at.dev) for at in locations]

        return self._ask(f"Switching {ident_fault} lights {word}", submit, texts)


def _status(snapshot: ClusterSnapshot, removal: OsdRemoval) -> OsdRemovalStatus:
    verdict = snapshot.safe.get(removal.osd_id)
    counted = re.search(r"(\d+) pgs", (verdict.reason or "") if verdict else "")
    return OsdRemovalStatus(
        osd_id=removal.osd_id,
        hostname=removal.host,
        replace=removal.replace,
        force=removal.skips_drain,
        zap=removal.zap,
        drain_started_at=removal.started_at,
        phase=str(phase_of(snapshot, removal)).replace("_", " "),
        pgs=int(counted[1]) if counted else None,
    )
