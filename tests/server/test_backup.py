"""A server is lost with its database and salt-master's keys, and made anew from a backup."""

from __future__ import annotations

import shutil
import signal
import stat
from collections.abc import Iterator

import pytest

from calamari_demo.rack import Rack, unmet_prerequisite
from calamari_demo.rack.initial_cluster import wait_for_hosts
from tests.fixtures.ceph import NewPath
from tests.fixtures.private_postgres import PrivatePostgres
from tests.fixtures.stack import Stack

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(600)]


@pytest.fixture(params=["sqlite", "postgresql"])
def postgres(request: pytest.FixtureRequest, port_band: int) -> Iterator[PrivatePostgres | None]:
    if request.param == "sqlite":
        yield None
        return
    server = PrivatePostgres(port_band + 590)
    try:
        server.start()
        server.create_database()
        yield server
    finally:
        server.destroy()


@pytest.fixture
def rack(new_path: NewPath) -> Iterator[Rack]:
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    made = Rack(new_path("one"), hosts=1, disks=0)
    try:
        made.start()
        yield made
    finally:
        made.destroy()


def test_hosts_report_again_without_a_hand_on_them(
    rack: Rack, postgres: PrivatePostgres | None, port_band: int
) -> None:
    # By its socket: cthulhu is in the hosts' network
    url = postgres and postgres.url.replace(
        "127.0.0.1", str(postgres.directory).replace("/", "%2F")
    )
    server = rack.server(
        rack.directory / "srv", port_band + 591, {"database": {"url": url}} if url else {}
    )
    stack, file = Stack(server), rack.directory / "backup"
    wait_for_hosts(stack.admin, rack)
    assert stack.admin.post("host", {"name": "n1", "labels": ["kept"]}).status_code == 201
    server.ctl("backup", str(file))
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert "Calamari runs" in server.ctl("restore", str(file), check=False).stderr
    server.stop()
    rack.salt.stop_master(signal.SIGKILL)
    for lost in (
        server.directory / "state",
        *(rack.salt.master_config.with_name(name) for name in ("pki", "cache")),
    ):
        shutil.rmtree(lost)
    if postgres:
        postgres.query("DROP DATABASE calamari", database="postgres")
        postgres.create_database()
    file.with_name("half").write_bytes(file.read_bytes()[:-100])
    assert (
        "not a complete backup"
        in server.ctl("restore", str(file.with_name("half")), check=False).stderr
    )
    server.ctl("restore", str(file), "--yes-i-am-sure")
    server.initialize()
    rack.salt.start_master()
    server.start()
    assert stack.admin.get("host/n1").json()["labels"] == ["kept"], "and the session holds"
    stack.wait_for(lambda: stack.admin.get("host/n1").json()["status"] == "ok", 120)
