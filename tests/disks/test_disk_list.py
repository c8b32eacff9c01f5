"""Disks are listed before there is a cluster: that is when people write drive groups."""

from __future__ import annotations

import gevent.socket
import pytest

from calamari_ctl import main as ctl
from cthulhu.errors import Conflict
from cthulhu.rpc_server.server import RpcServer
from tests.fixtures.orchestrator.disks import disk
from tests.fixtures.orchestrator.model import FSID, ModelHost
from tests.fixtures.service.fake_hosts import FakeHosts
from tests.fixtures.service.lab import insert_disk

WWN = "/dev/disk/by-id/wwn-0x1"


@pytest.mark.thorough
def test_calamari_ctl_needs_neither_a_cluster_nor_an_added_host(
    calls, monkeypatch, capsys, tmp_path
):
    host = ModelHost("n1", 1)
    links = ["/dev/disk/by-id/ata-ACME_HDD4T_01", WWN]
    host.disks = [disk("/dev/sdb", vendor="ACME", model="HDD4T", names=links)]
    report = FakeHosts.report_of(None, host)
    calls.server_says("n1.demo", manage=True, host_digest=report["digest"])
    calls.manager.hosts.take_report("n1.demo", report)
    # The client shares the thread with the server
    monkeypatch.setattr("cthulhu.rpc.client.socket", gevent.socket)
    monkeypatch.setenv("CALAMARI_CONFIG", str(tmp_path / "calamari.conf"))
    server = RpcServer(calls.manager.config, calls.manager)
    server.start()
    try:
        for more, cells in (([], ""), (["--wide"], f"ACME HDD4T {WWN} ")):
            assert not ctl.main(["--devmode", "disk", "list", *more])
            _, line = capsys.readouterr().out.splitlines()
            assert " ".join(line.split()) == f"n1 /dev/sdb hdd 1000 GiB {cells}yes"
    finally:
        server.stop()


def test_the_list_of_all_disks_says_the_same_as_that_of_their_cluster(there):
    there.service.write("PATCH", "disk/n2:sdc", FSID, kept_empty=True)
    assert there.service.get("disk") == there.service.get("disk", FSID)


def test_a_patch_without_the_field_leaves_a_disk_kept_empty(there):
    for body, is_kept in (({"kept_empty": True}, True), ({}, True), ({"kept_empty": False}, False)):
        there.service.write("PATCH", "disk/n2:sdc", FSID, **body)
        assert there.service.get("disk/n2:sdc", FSID)["kept_empty"] is is_kept


def test_an_empty_identity_does_not_match_a_disk_that_has_one(there):
    insert_disk(there, "/dev/sdc", "wwn-0x2")
    with pytest.raises(Conflict, match="list its disks again"):
        there.service.write("POST", "disk/n2:sdc/command/zap", FSID, identity="")
