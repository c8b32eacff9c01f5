"""The names of tiers and of Ceph releases, and the unit that has one result."""

from __future__ import annotations

import msgspec

SMOKE = "smoke"
BLOCKING = "blocking"
ROTATING = "rotating"
SOAK = "soak"
TIERS = (SMOKE, BLOCKING, ROTATING)

INSTALLED = "installed"
DEBIAN_OF_CEPH = {"ceph18": "trixie", "ceph20": "forky"}
CEPHS = (INSTALLED, *DEBIAN_OF_CEPH)

RACK_PREFIX = "test_rack_"
"""The files that use the shared rack begin with it."""


class Unit(msgspec.Struct, frozen=True, order=True):
    """The tests that one file has in one tier, on one Ceph."""

    file: str
    tier: str
    ceph: str
    alone: bool = False

    def __str__(self) -> str:
        return f"{self.file} ({self.tier}, {self.ceph})"


def file_of(test: str) -> str:
    return test.partition("::")[0]
