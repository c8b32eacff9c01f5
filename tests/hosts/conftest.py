"""One rack for all of these tests. It ends with them: idle, it would slow those that follow."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from calamari_demo.rack import Rack, unmet_prerequisite
from calamari_demo.rack.initial_cluster import wait_for_hosts
from tests.fixtures.ceph import WEB_OFFSET
from tests.fixtures.deployed import Deployed, deploy
from tests.fixtures.rack import Managed
from tests.fixtures.sandbox import Sandbox
from tests.fixtures.stack import SETTINGS

RACK_WEB_OFFSET = WEB_OFFSET + 25


@pytest.fixture(scope="package")
def rack(sandbox: Sandbox) -> Iterator[Rack]:
    """Four hosts with a disk each, whose minions answer. Skips where a machine cannot have them."""
    if reason := unmet_prerequisite():
        pytest.skip(reason)

    def start(directory: Path) -> Rack:
        made = Rack(directory)
        made.start()
        return made

    yield sandbox.start("rack", start)
    sandbox.end("rack")


@pytest.fixture(scope="package")
def managed(rack: Rack, sandbox: Sandbox) -> Iterator[Managed]:
    def start(directory: Path) -> Managed:
        port = sandbox.base_port + RACK_WEB_OFFSET
        known = Managed(rack.server(directory, port, SETTINGS), rack)
        wait_for_hosts(known.admin, rack)
        return known

    yield sandbox.start("rack-srv", start)
    sandbox.end("rack-srv")


@pytest.fixture(scope="package")
def deployed(managed: Managed) -> Deployed:
    """3 monitors, 2 managers, an OSD on the disk of each host, a metadata server and a gateway. Tests
    that change it put it back."""
    return deploy(managed, ("cthulhu", "minion"), seed=1)


@pytest.fixture
def orch(deployed: Deployed) -> Deployed:
    """The same, with Calamari as the backend of `ceph orch`."""

    def state() -> str:
        return str(
            deployed.admin.get(f"orchestrator/{deployed.fsid}").json()["mgr_module"]["state"]
        )

    if state() == "absent":
        deployed.managed.server.ctl("mgr-module", "install", "--cluster", deployed.fsid)
    deployed.until(lambda: state() == "connected")
    return deployed
