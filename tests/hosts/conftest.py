"""One rack for all of these tests. It ends with them: idle, it would slow those that follow."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo.rack import Rack, unmet_prerequisite
from calamari_demo.rack.initial_cluster import wait_for_hosts
from tests.fixtures.ceph import WEB_OFFSET
from tests.fixtures.grown import Grown, grow
from tests.fixtures.house import House
from tests.fixtures.rack import Managed
from tests.fixtures.stack import SETTINGS

RACK_WEB_OFFSET = WEB_OFFSET + 25


@pytest.fixture(scope="package")
def rack(house: House) -> Iterator[Rack]:
    """Four hosts with a disk each, whose minions answer. Skips where a machine cannot have them."""
    if reason := unmet_prerequisite():
        pytest.skip(reason)

    def start(directory: Path) -> Rack:
        made = Rack(directory)
        made.start()
        return made

    yield house.start("rack", start)
    house.end("rack")


@pytest.fixture(scope="package")
def managed(rack: Rack, house: House) -> Iterator[Managed]:
    def start(directory: Path) -> Managed:
        port = house.base_port + RACK_WEB_OFFSET
        known = Managed(rack.server(directory, port, SETTINGS), rack)
        wait_for_hosts(known.admin, rack)
        return known

    yield house.start("rack-srv", start)
    house.end("rack-srv")


@pytest.fixture(scope="package")
def grown(managed: Managed) -> Grown:
    """3 monitors, 2 managers, an OSD on the disk of each host, a metadata server and a gateway. Tests
    that change it put it back."""
    return grow(managed, ("cthulhu", "minion"), seed=1)


@pytest.fixture
def orch(grown: Grown) -> Grown:
    """The same, with Calamari as the backend of `ceph orch`."""

    def state() -> str:
        return str(grown.admin.get(f"orchestrator/{grown.fsid}").json()["mgr_module"]["state"])

    if state() == "absent":
        grown.managed.server.ctl("mgr-module", "install", "--cluster", grown.fsid)
    grown.until(lambda: state() == "connected")
    return grown
