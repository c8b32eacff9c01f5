"""Assessments: the last forecast and the last open findings of each month."""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import msgspec

from calamari_api.resources.report import ReportFinding, ReportForecast

from ..base.clock import from_epoch, iso
from ..checkup.check import SEVERITIES
from ..checkup.checkups import Checkups
from ..cluster.monitor import ClusterMonitor
from ..cluster.space_watch import SpaceWatch
from ..cluster.sync_objects import SyncType
from ..metrics import growth
from ..metrics.readings import StoreUnavailable
from ..persistence import reports as table
from ..persistence.store import Store
from .activities import MAX_TEXT
from .months import Month

PART = "assessment"
MAX_FINDINGS = 200
FIRST_PAUSE_SECONDS = 30.0
LONGEST_PAUSE_SECONDS = 3600.0


class Assessment(msgspec.Struct):
    """It is stored, so a new field needs a default."""

    forecast: ReportForecast | None = None
    findings: list[tuple[str, ReportFinding]] = []
    """Each with the scope that its readers need."""
    findings_at: str | None = None


@dataclass
class _State:
    month: Month | None = None
    due_at: float = 0.0
    """In monotonic seconds."""
    pause: float = FIRST_PAUSE_SECONDS
    """It is short after a start, while the checkup still collects its facts."""


@dataclass
class Assessments:
    store: Store
    checkups: Checkups
    whisper_path: Path

    def of(self, month: Month, fsid: str) -> Assessment:
        return msgspec.convert(self.store.run(table.load_part, PART, str(month), fsid), Assessment)

    def record_if_due(self, cluster: ClusterMonitor) -> None:
        """Store the cluster's assessment. What is not known now keeps its earlier value."""
        state, month = cluster.view.state(_State), Month.current()
        if cluster.stale or (state.month == month and time.monotonic() < state.due_at):
            return
        assessment = self.of(month, cluster.fsid)
        self.update_findings(assessment, cluster)
        with suppress(StoreUnavailable):
            assessment.forecast = self._forecast(cluster) or assessment.forecast
        row = str(month), cluster.fsid, msgspec.to_builtins(assessment)
        self.store.run(table.save_parts, PART, [row])
        state.month = month
        state.due_at = time.monotonic() + state.pause
        state.pause = min(2 * state.pause, LONGEST_PAUSE_SECONDS)

    def update_findings(self, assessment: Assessment, cluster: ClusterMonitor) -> None:
        """Put the present findings into the assessment, if they are known."""
        if cluster.stale or self.checkups.last_findings(cluster) is None:
            return
        found = [
            (
                str(check.scope),
                ReportFinding(row.id, row.severity, row.title, row.evidence[:MAX_TEXT]),
            )
            for check, row in self.checkups.findings_with_checks(cluster)
            if not row.accepted
        ]
        found.sort(key=lambda pair: SEVERITIES.index(pair[1].severity))
        assessment.findings = found[:MAX_FINDINGS]
        assessment.findings_at = iso(cluster.update_time)

    def _forecast(self, cluster: ClusterMonitor) -> ReportForecast | None:
        total = cluster.statistics.pgmap.get("bytes_total")
        if not total or not cluster.sync_objects.peek(SyncType.OSD_MAP):
            return None
        points = growth.usage_history(self.whisper_path, cluster.fsid)
        line = growth.fitted(points)
        if line is None or growth.reach(points) < growth.MIN_HISTORY:
            return None
        made_at = points[-1][0]

        def after(days: float | None) -> str | None:
            return None if days is None else iso(from_epoch(made_at + days * growth.DAY))

        def reached_at(ratio: float) -> str | None:
            return after(growth.days_until(ratio * total, line))

        left = cluster.view.state(SpaceWatch).last_known(cluster.view)
        is_known = left.bytes_per_day is not None and not left.stale
        return ReportForecast(
            made_at=iso(from_epoch(made_at)),
            bytes_per_day=round(line.slope * growth.DAY),
            nearfull_at=reached_at(cluster.view.osd_map.nearfull_ratio),
            full_at=reached_at(cluster.view.osd_map.full_ratio),
            has_first_osd=is_known,
            first_osd_nearfull_at=after(left.days_to_nearfull) if is_known else None,
            first_osd_full_at=after(left.days_to_full) if is_known else None,
        )
