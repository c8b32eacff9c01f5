"""The SMART data that the manager collects."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from calamari_agent.protocol.smart import high_counts
from calamari_api.scopes import Scope

from ...errors import listed
from ..check import DOCS, ERROR, INFO, WARNING, Found, Unknown, check
from ..facts import Disk, Disks, Options, SmartTrend

DEVICES = f"{DOCS}rados/operations/devices/#enabling-monitoring"
FREQUENCY = "mgr/devicehealth/scrape_frequency"
MISSED = 3


def _named(disk: Disk) -> str:
    return f"{disk.id} ({', '.join([*disk.daemons[:3], *disk.hosts[:1]])})"


def _never_read(disks: Disks) -> Iterator[Unknown]:
    if never := frozenset(disk.id for disk in disks.read if disk.trend.last is None):
        yield Unknown(f"The manager has no SMART data of {len(never)} of the disks", never)


def _signs_of_decline(trend: SmartTrend) -> list[str]:
    signs = [
        f"{name} rose from {trend.before[name]} to {count} since {(trend.first or '')[:10]}"
        for name, count in trend.now.items()
        if count > trend.before.get(name, count)
    ]
    if trend.passed is False:
        signs.append("its own health test has failed")
    return signs


@check(
    WARNING,
    "A disk is getting worse",
    "A disk whose error counters rise is much more likely to fail than others.",
    DEVICES,
    Scope.OSD,
)
def disk_getting_worse(disks: Disks) -> Iterator[Found | Unknown]:
    yield from _never_read(disks)
    for disk in disks.read:
        if signs := _signs_of_decline(disk.trend):
            yield Found(
                f"On {_named(disk)}, {'; '.join(signs)}",
                "Replace it while it can still be read.",
                disk.id,
                severity=ERROR if disk.trend.passed is False else WARNING,
            )


@check(
    INFO,
    "A disk has had errors",
    "Such a disk is more likely to fail than others, even if it passes its own health test.",
    DEVICES,
    Scope.OSD,
)
def disk_has_had_errors(disks: Disks) -> Iterator[Found | Unknown]:
    """Find high counters that have not been seen to rise, as at a disk's first reading."""
    yield from _never_read(disks)
    for disk in disks.read:
        counts = high_counts(disk.trend.now)
        if counts and not _signs_of_decline(disk.trend):
            yield Found(
                f"The disk {_named(disk)} has counted errors ({counts})",
                "",
                disk.id,
                remedy="Keep a spare disk ready, and replace a disk whose counters rise.",
            )


@check(
    WARNING,
    "SMART data has stopped arriving",
    "Neither Ceph nor Calamari can warn of these disks before they fail.",
    DEVICES,
    Scope.OSD,
    guards=False,
)
def smart_data_stopped(disks: Disks, options: Options | None) -> Iterator[Found | Unknown]:
    given = [it.value for it in options.settings if it.name == FREQUENCY] if options else []
    limit = timedelta(seconds=MISSED * max([86400, *(int(it) for it in given if it.isdigit())]))
    stopped = [
        it
        for it in disks.read
        if it.trend.last and it.read_at - datetime.fromisoformat(it.trend.last) > limit
    ]
    if stopped:
        errors = [f". The last attempt gave: {it.trend.error}" for it in stopped if it.trend.error]
        yield Found(
            f"There has been no reading for over {limit.days} days of "
            f"{listed([*map(_named, stopped)], 5)}{''.join(errors[:1])}",
            "Run `ceph device scrape-health-metrics`, and look at its errors. The OSDs need "
            "smartctl, and the right to run it with sudo.",
        )
    # Virtual disks have none, so that is no finding
    if never := sum(it.trend.last is None for it in disks.read):
        yield Unknown(f"The manager has no SMART data of {never} of the disks", frozenset())
