"""The server has ceph-base and ceph-common for its connections."""

from __future__ import annotations

import sys

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import guest
from tests.fixtures.systemd.server import INSTALL

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

RUNNING = ("systemctl", "list-units", "--no-legend", "--state=running", "ceph*", "rbd*")


def test_they_start_no_daemon_unless_the_server_is_a_ceph_host(new_path: NewPath) -> None:
    with guest(new_path("server")) as host:
        host.boot()
        host.run(INSTALL, "server", sys.prefix)
        host.shut_down()
        host.boot()
        host.run("systemctl", "start", "ceph.target", "ceph-crash.service")
        assert host.run(*RUNNING).stdout == ""

        host.shell("touch /etc/ceph/ceph.conf; systemctl start ceph-crash.service")
        assert "ceph-crash.service" in host.run(*RUNNING).stdout
