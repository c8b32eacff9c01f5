"""Crash reports, from the mgr's crash module."""

from __future__ import annotations

from datetime import UTC, datetime

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import Time
from calamari_api.scopes import Scope


def _in_utc(text: str) -> str:
    """ISO 8601; Ceph sometimes omits the UTC marker."""
    return datetime.fromisoformat(text).replace(tzinfo=UTC).isoformat()


class CrashRow(msgspec.Struct):
    """A crash of a daemon or mgr module."""

    id: str
    timestamp: Time
    """When it crashed"""
    archived: Time | None = None
    """null: not archived; it raises a health warning for two weeks"""
    entity_name: str = ""
    """The daemon, such as osd.3"""
    process_name: str = ""
    mgr_module: str | None = None
    """The mgr module that crashed, if any"""
    utsname_hostname: str = ""
    """Its host"""
    ceph_version: str = ""

    def __post_init__(self) -> None:
        self.timestamp = _in_utc(self.timestamp)
        self.archived = _in_utc(self.archived) if self.archived else None


class CrashReportRow(CrashRow):
    """A full crash report."""

    assert_msg: str | None = None
    """The failed assertion, if any"""
    backtrace: list[str] = []
    stack_sig: str | None = None
    """Equal for crashes with the same backtrace"""


RESOURCE = Resource(
    name="crash",
    scope=Scope.HEALTH,
    help="Crash reports of daemons and mgr modules (`ceph crash ls`; `archived=null` lists only "
    "new ones). Archiving a report clears its health warning.",
    row=CrashReportRow,
    listed=CrashRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.+:-]{1,255}",
    written="archived",
    unmeasured=True,
    commands={
        "archive": Operation(
            "Archive the crash report, which clears its health warning",
            UPDATE,
            WITH_KEY,
            harmless="Ceph keeps the report, and only stops warning of it.",
        )
    },
)
