"""Rolling reboots of managed hosts."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.formats import FSID, Time, Uuid, one_of
from calamari_api.inputs import Name, at_most
from calamari_api.resources.host_reservation import Duration, HostName
from calamari_api.resources.movement import Windows
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class HostStage(StrEnum):
    WAITING = "waiting"
    RESERVING = "reserving"
    UPDATING = "updating"
    REBOOTING = "rebooting"
    RETURNING = "returning"
    DONE = "done"
    SKIPPED = "skipped"


class RebootedHostRow(msgspec.Struct, kw_only=True):
    """One host of a rolling reboot."""

    host: str
    failure_domain: str
    """The hosts of one go down together, as far as the admission check allows"""
    stage: Annotated[str, one_of(*map(str, HostStage))]
    status: str
    rebooted: bool
    """It has reported a new boot id"""


class RollingRebootRow(msgspec.Struct, kw_only=True):
    """A series of package updates and reboots. A cluster has at most one that has not ended."""

    id: Uuid
    state: Annotated[
        str, one_of("running", "paused", "halted", "cancelling", "complete", "cancelled")
    ]
    """It is `halted` after a failure, until it is resumed"""
    status: str
    hosts: list[RebootedHostRow]
    update_packages: bool
    only_if_needed: bool
    windows: list[str]
    """When work on a host may begin, such as `Sat 20:00-06:00`. Empty: always"""
    time_zone: str
    """The time zone of the windows, such as Europe/Berlin"""
    user: str
    started_at: Time
    ended_at: Time | None


class RollingRebootCreate(AcceptsRisks, kw_only=True):
    hosts: Annotated[list[HostName], at_most(10_000)] = []
    """The hosts to reboot. By default, all managed hosts of the cluster"""
    update_packages: bool = True
    """Update all packages except Ceph's before the reboot"""
    only_if_needed: bool = False
    """Do not reboot a host that reports that it needs no reboot"""
    return_within: Duration = 1800
    """The rolling reboot halts if a daemon is not back this long after its host's reboot"""
    windows: Windows = []
    time_zone: Name = "UTC"


def _command(text: str, harmless: str) -> Operation:
    return Operation(text, UPDATE, NEVER, replies={200: RollingRebootRow}, harmless=harmless)


RESOURCE = Resource(
    name="rolling_reboot",
    scope=Scope.ORCHESTRATOR,
    help="Rolling reboots, which update and reboot managed hosts one failure domain at a time. "
    "Each host gets a `host_reservation`. The list has the last 20, newest first.",
    row=RollingRebootRow,
    in_cluster=True,
    id_pattern=FSID,
    bulk=False,
    own_urls=True,
    timeout=300,
    written="state",
    create=Operation(
        "Start a rolling reboot",
        UPDATE,
        NEVER,
        RollingRebootCreate,
        replies={201: RollingRebootRow},
    ),
    commands={
        "pause": _command(
            "Pause the rolling reboot, so that no further update or reboot begins",
            "The hosts that are rebooting come back, and no other one goes down.",
        ),
        "resume": _command(
            "Resume a rolling reboot that is paused or has halted; a step that has failed is tried again",
            "Each host still needs its reservation, with the risks accepted at the start.",
        ),
        "cancel": _command(
            "End the rolling reboot when the hosts that are rebooting are back",
            "The hosts that are rebooting come back, and no other one goes down.",
        ),
    },
)
