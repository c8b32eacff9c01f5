"""The guide "Connect my cluster", with `calamari serve`. tests/packages runs `make serve` itself."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

from tests.fixtures.served import served

from .guide import following
from .sites import cluster

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]

CALAMARI = str(Path(sys.executable).with_name("calamari"))
SUMMARY = r"^(Cluster|Verdict|Health|Monitors|Managers|OSDs|PGs|Pools|Usage|Data) "


def test_the_guide_leads_to_a_cluster_that_can_be_changed(new_path, tmp_path, port):
    place = new_path("serve")
    serve = [CALAMARI, "serve", f"--dir={place}/data", f"--port={port}"]
    with (
        cluster(new_path("ceph")) as ceph,
        served(place, serve, timeout=600) as server,
        following("connect.md", tmp_path, None) as guide,
    ):
        ceph.command("auth del", entity="client.calamari")  # the demo creates it for agents
        guide.environment["CEPH_CONF"] = str(ceph.conf)
        guide.shown_as[server.url] = "http://127.0.0.1:8000"
        guide.shown_as[str(tmp_path)] = "/home/operator"

        guide.run("calamari login", "^admin at http", answers={"Password: ": server.password})
        guide.run("(umask 077; ceph auth get-or-create", r"\A\Z")
        guide.run("ceph config generate-minimal-conf", r"\A\Z")
        guide.run("calamari connection create", "read_only")
        guide.run("ceph auth caps", "updated caps", keep="updated caps")
        guide.run("calamari connection check", "connected, with the profile manage", within=60)
        guide.run("ceph auth caps", "updated caps", keep="updated caps")
        guide.run("calamari connection check", "connected, with the profile storage", within=60)
        guide.run("calamari status", r"(?s)3 of 3 up.*\nData +\d+ s old", keep=SUMMARY, within=90)

        assert guide.type("calamari cluster use prod").status == 0
        assert guide.type("calamari flag set noscrub").status == 0
        assert "noscrub" in ceph.command("osd dump")["flags_set"]
