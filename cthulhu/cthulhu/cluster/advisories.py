"""What `advisories.toml` knows against versions of Ceph."""

from __future__ import annotations

import tomllib
from collections.abc import Container
from datetime import date
from functools import cache
from pathlib import Path
from typing import Literal

import msgspec

from .releases import numbers

MULTISITE_OPTION = "rgw_sigv4_insecure"
"""It turns the repair of CVE-2026-54330 off, which multi-site RGW needs during an upgrade."""


class Advisory(msgspec.Struct, forbid_unknown_fields=True):
    id: str
    kind: Literal["data_loss", "cve", "withdrawn"]
    affects: list[tuple[str, str]]
    summary: str
    source: str
    needs: str | None = None
    advice: str = ""
    """What to know or do besides the upgrade, in whole sentences."""

    def repaired_in(self, version: str) -> str | None:
        """The next version with the repair; None if this one is not affected."""
        given = numbers(version)
        return next((to for of, to in self.affects if numbers(of) <= given < numbers(to)), None)


class EndOfLife(msgspec.Struct, forbid_unknown_fields=True):
    source: str
    ended: dict[int, date]
    estimated: dict[int, date]


class UpgradePath(msgspec.Struct, forbid_unknown_fields=True):
    old: int
    new: int
    summary: str
    source: str


class UnrepairedFault(msgspec.Struct, forbid_unknown_fields=True):
    first: str
    last_verified: str
    """Later versions are assumed to have the fault too."""
    source: str

    def affects(self, version: str) -> bool:
        return numbers(version) >= numbers(self.first)


class Known(msgspec.Struct, forbid_unknown_fields=True):
    reviewed: date
    recommended: dict[int, str]
    end_of_life: EndOfLife
    faulty_ok_to_stop: UnrepairedFault
    advisories: list[Advisory]
    paths: list[UpgradePath]


@cache
def known() -> Known:
    text = Path(__file__).with_suffix(".toml").read_text()
    return msgspec.convert(tomllib.loads(text), Known, str_keys=True)


def against(version: str, daemon_types: Container[str]) -> list[Advisory]:
    return [
        it
        for it in known().advisories
        if it.repaired_in(version) and (it.needs is None or it.needs in daemon_types)
    ]


def end_of_life(release: int, today: date) -> str | None:
    """A sentence, if the release has reached it."""
    dates = known().end_of_life
    if release < min(dates.ended):
        return f"Ceph {release} reached its end of life before {dates.ended[min(dates.ended)]}"
    if release in dates.ended:
        return f"Ceph {release} reached its end of life on {dates.ended[release]}"
    if dates.estimated.get(release, date.max) < today:
        return f"The end of life of Ceph {release} was planned for {dates.estimated[release]}"
    return None


def way_to_maintained(oldest: int, newest: int, today: date) -> list[str]:
    """The versions to install in turn in a cluster that runs these releases. It is empty if no
    maintained one is known."""
    versions, avoided = known().recommended, {(path.old, path.new) for path in known().paths}
    ways = [[oldest]]
    for way in ways:  # it grows, so the shortest ways come first
        last = way[-1]
        if last >= newest and last in versions and not end_of_life(last, today):
            return [versions[release] for release in way[1:] or way]
        ways += [
            [*way, release]
            for release in (last + 2, last + 1)
            if release >= newest and release in versions
            if (last, release) not in avoided or release == newest
        ]
    return []
