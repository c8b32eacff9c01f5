"""Connections: the addresses and keys of the clusters that the server reaches itself."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

import msgspec

from calamari_api.resources.server import AgentProblem

from ..base.redaction import ENCRYPTED
from .models import ConnectionRecord


class Findings(msgspec.Struct, frozen=True):
    """The result of a check that has reached the cluster (`calamari_agent.connections.check`)."""

    fsid: str
    monitors: str
    profile: str
    caps: dict[str, str] | None
    more_caps: dict[str, str]
    problems: list[AgentProblem]


@dataclass(frozen=True, kw_only=True)
class Connection:
    name: str
    mon_host: str
    """As the user gave it; `findings.monitors` follows the cluster."""
    user: str
    key: str = field(repr=False)
    findings: Findings
    checked_at: datetime

    @property
    def fsid(self) -> str:
        return self.findings.fsid

    @property
    def is_readable(self) -> bool:
        """False if the key was stored with another secret.key."""
        return not self.key.startswith(ENCRYPTED)


def load() -> list[Connection]:
    return [
        Connection(
            name=record.name,
            mon_host=record.mon_host,
            user=record.user,
            key=record.secrets["secret"],
            findings=msgspec.convert(record.findings, Findings),
            checked_at=record.checked_at,
        )
        for record in ConnectionRecord.objects.all()
    ]


def save(connection: Connection) -> None:
    ConnectionRecord(
        fsid=connection.fsid,
        name=connection.name,
        mon_host=connection.mon_host,
        user=connection.user,
        secrets={"secret": connection.key},
        findings=msgspec.to_builtins(connection.findings),
        checked_at=connection.checked_at,
    ).save()


def delete(fsid: str) -> None:
    ConnectionRecord.objects.filter(fsid=fsid).delete()
