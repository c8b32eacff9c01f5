"""One day of a busy cluster, as records of the product's models.

The payloads are those that a real server stored for the tests of release 2.3.0. Django must be set up.
"""

from __future__ import annotations

import json
import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache
from itertools import cycle, islice
from pathlib import Path
from typing import Any

from django.db import models

from cthulhu.events.event import Severity
from cthulhu.persistence.audit import AuditRecord
from cthulhu.persistence.models import (
    EventRecord,
    HealthCheckRecord,
    PastStateRecord,
    UserRequestRecord,
)
from tests.releases.database_text import rows_of

RECORDED = Path(__file__).parents[1] / "tests/releases/2.3.0"
DAY = timedelta(days=1)
REQUESTS, EVENTS, HEALTH_CHECKS, CALLS, MAP_CHANGES = 30, 120, 20, 50, 200
"""Of one cluster and day."""
USERS = ("admin", "ansible", "ada", "otto", "backup")
CHECKS = {
    "OSD_DOWN": "1 osds down",
    "PG_DEGRADED": "Degraded data redundancy: 1204/361200 objects degraded (0.333%), 9 pgs degraded",
    "SLOW_OPS": "12 slow ops, oldest one blocked for 34 sec, osd.3 has slow ops",
    "OSDMAP_FLAGS": "noout flag(s) set",
    "OSD_NEARFULL": "1 nearfull osd(s)",
}


@dataclass(frozen=True)
class Cluster:
    fsid: str
    name: str
    fqdns: list[str]
    osds: int

    @classmethod
    def numbered(cls, number: int) -> Cluster:
        """Return a cluster of 3 hosts and 12 OSDs."""
        name = f"cluster{number}"
        fqdns = [f"host-{3 * number + host:03}.{name}.sim" for host in range(3)]
        return cls(str(uuid.uuid5(uuid.NAMESPACE_DNS, name)), name, fqdns, osds=12)


@cache
def recorded(model: type[models.Model]) -> list[dict[str, Any]]:
    """Return a table's recorded rows without their ids, and with their JSON decoded."""
    names = [it.name for it in model._meta.fields if isinstance(it, models.JSONField)]
    found = []
    for part in ("data", "managed"):
        for row in rows_of((RECORDED / part / "rows.jsonl").read_text(), model._meta.db_table):
            del row["id"]
            found.append(row | {name: json.loads(row[name] or "null") for name in names})
    return found


def _times(cluster: Cluster, end: datetime, count: int) -> list[datetime]:
    """Spread times over the day before `end`. Those of the clusters differ."""
    step = DAY / count
    offset = step * (int(cluster.fsid[:4], 16) / 0x10000)
    return [end - DAY + offset + number * step for number in range(count)]


def requests(cluster: Cluster, end: datetime) -> Iterator[UserRequestRecord]:
    """Yield requests, of which the first has failed and a third are steps on hosts."""
    complete = [it for it in recorded(UserRequestRecord) if it["state"] == "complete"]
    steps = [it for it in complete if it["kind"] == "host"]
    others = [it for it in complete if it["kind"] != "host"]
    for number, when in enumerate(_times(cluster, end, REQUESTS)):
        row = steps[-1 - number // 3] if number % 3 == 2 else others[number % len(others)]
        record = UserRequestRecord(id=str(uuid.uuid4()), **row)
        record.fsid, record.user = cluster.fsid, USERS[number % len(USERS)]
        record.idempotency_key = None
        record.requested_at = record.submitted_at = when
        record.completed_at = when + timedelta(seconds=2)
        if number == 0:
            record.state, record.error_code = "failed", "ceph_error"
        yield record


def events(cluster: Cluster, end: datetime) -> Iterator[EventRecord]:
    """Yield events: half are of requests, and half are problems of OSDs and their recoveries."""
    of_requests = cycle(it["message"] for it in recorded(EventRecord) if it["severity"] == 5)
    for number, when in enumerate(_times(cluster, end, EVENTS)):
        record = EventRecord(when=when, fsid=cluster.fsid)
        if number % 4 < 2:
            record.severity, record.message = Severity.INFO, next(of_requests)
        else:
            osd = number // 4 % cluster.osds
            record.fqdn = cluster.fqdns[osd % len(cluster.fqdns)]
            record.service_type, record.service_id, record.matter = "osd", str(osd), f"osd.{osd}"
            problem = Severity.ERROR if number % 60 == 2 else Severity.WARNING
            is_down = number % 4 == 2
            record.severity = problem if is_down else Severity.RECOVERY
            change = "went down" if is_down else "came up"
            record.message = f"OSD {cluster.name}.{osd} (on {record.fqdn}) {change}"
        yield record


def health_checks(cluster: Cluster, end: datetime) -> Iterator[HealthCheckRecord]:
    checks = cycle(CHECKS.items())
    for number, when in enumerate(_times(cluster, end, HEALTH_CHECKS)):
        code, message = next(checks)
        yield HealthCheckRecord(
            fsid=cluster.fsid,
            code=code,
            severity="HEALTH_WARN" if number else "HEALTH_ERR",
            message=message,
            count=1,
            since=when,
            until=when + timedelta(minutes=3),
        )


def calls(cluster: Cluster, end: datetime) -> Iterator[AuditRecord]:
    """Yield rows of the audit trail, of which one in 25 was refused."""
    rows = cycle(recorded(AuditRecord))
    for number, when in enumerate(_times(cluster, end, CALLS)):
        record = AuditRecord(**next(rows))
        record.when, record.user = when, USERS[number % len(USERS)]
        if number % 25 == 0:
            record.status, record.code, record.request_id = 403, "permission_denied", ""
        yield record


def map_changes(cluster: Cluster, end: datetime) -> Iterator[PastStateRecord]:
    """Yield a whole OSD map, and its deltas."""
    maps = [it for it in recorded(PastStateRecord) if it["kind"] == "osd_map"]
    deltas = (it for it in cycle(maps[1:50]) if not it["is_whole"])
    rows = [maps[0], *islice(deltas, MAP_CHANGES - 1)]
    for row, when in zip(rows, _times(cluster, end, MAP_CHANGES), strict=True):
        yield PastStateRecord(**row | {"fsid": cluster.fsid, "when": when})
