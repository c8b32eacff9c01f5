"""Each fault of a new connection is named within 10 s, with its field and its fix."""

from __future__ import annotations

import os
import signal
import time
from contextlib import contextmanager

import pytest

from calamari_agent.connections import check
from cthulhu.connections.files import write_access
from cthulhu.connections.inputs import Access
from tests.fixtures.connected import access_to

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]
NEW_TYPE = "AgBAAAAAAAAAACAA" + "A" * 43 + "="


@pytest.fixture
def access(bare, ceph):
    body = access_to(ceph, "manage")
    yield body
    bare.admin.delete(f"connection/{ceph.fsid}")
    ceph.command("auth del", entity=body["user"])


def post(bare, body):
    began = time.monotonic()
    reply = bare.admin.post("connection", body)
    assert time.monotonic() - began < 10
    return reply.json()


def cause(reply):
    assert reply["code"] == "cannot_connect", reply
    assert reply["errors"]["fix"][0] in reply["detail"]
    return reply["field"], reply["errors"]["cause"][0]


@contextmanager
def silent(ceph, *daemons):
    """Stands for a firewall: the kernel accepts the connection, and the daemon says nothing."""
    pids = [ceph.pids()[name] for name in daemons]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)
        ceph.wait_for_health()


def test_a_port_of_another_program_is_no_monitor(bare, access):
    reply = post(bare, access | {"mon_host": f"127.0.0.1:{bare.server.port}"})
    assert cause(reply) == ("mon_host", "monitors_unreachable")
    assert "no Ceph daemon answers" in reply["detail"]
    assert bare.admin.get("connection").json() == bare.admin.get("cluster").json() == []


def test_the_port_of_an_osd_is_no_monitor(bare, ceph, access):
    address = ceph.command("osd dump")["osds"][0]["public_addrs"]["addrvec"][0]["addr"]
    assert cause(post(bare, access | {"mon_host": address})) == ("mon_host", "no_quorum")


def test_a_wrong_key_is_named_even_if_a_monitor_is_silent(bare, ceph, access):
    other = ceph.command("auth get", entity="mgr.x")[0]["key"]
    wrong = access | {"key": other, "mon_host": access["mon_host"] + ",127.0.0.1:1"}
    assert cause(post(bare, wrong)) == ("key", "authentication_failed")


def test_a_key_that_this_librados_cannot_read_is_named(bare, access):
    assert cause(post(bare, access | {"key": NEW_TYPE})) == ("key", "key_too_new")


def test_a_key_that_may_not_read_gets_the_command_for_its_caps(bare, ceph, access):
    ceph.command("auth caps", entity=access["user"], caps=["mon", 'allow command "version"'])
    assert cause(post(bare, access)) == ("key", "missing_cap")


def test_a_pasted_conf_of_another_cluster_is_refused(bare, access):
    conf = (
        f"[global]\nfsid = {'1' * 8}-1111-1111-1111-{'1' * 12}\nmon_host = {access.pop('mon_host')}"
    )
    assert cause(post(bare, access | {"ceph_conf": conf})) == ("ceph_conf", "fsid_mismatch")


def test_pasted_files_and_an_old_protocols_port_by_host_name_work(bare, ceph, access):
    files = {
        "ceph_conf": f"\ufeff[global]\r\n\tmon host = localhost:{ceph.spec.base_port + 1}\r\n",
        "keyring": ceph.ceph("auth", "get", access["user"]),
    }
    row = post(bare, files)
    assert (row["id"], row["user"], row["profile"]) == (ceph.fsid, access["user"], "manage")
    assert (row["problems"], list(row["more_caps"])) == ([], ["storage"])


@pytest.mark.parametrize(
    ("daemon", "code"), [("mgr.x", "manager_unreachable"), ("osd.", "osds_unreachable")]
)
def test_silent_ports_of_managers_and_osds_are_problems_of_a_working_connection(
    bare, ceph, access, daemon, code
):
    with silent(ceph, *(name for name in ceph.daemons() if name.startswith(daemon))):
        (found,) = post(bare, access)["problems"]
    assert (found["code"], "6800" in found["fix"]) == (code, True)
    assert bare.admin.post(f"connection/{ceph.fsid}/check").json()["problems"] == []


def test_a_missing_mgr_cap_is_a_problem(bare, ceph, access):
    ceph.command("auth caps", entity=access["user"], caps=["mon", "allow rw", "mgr", "allow r"])
    (found,) = post(bare, access)["problems"]
    assert (found["code"], "mgr 'allow rw'" in found["message"]) == ("missing_cap", True)


@pytest.mark.parametrize(("ahead", "said"), [(3600, "ahead of"), (-60, "behind")])
def test_clock_skew_is_measured(access, tmp_path, ahead, said):
    """The server and the monitors share this machine's clock, so the check gets another one."""
    write_access(tmp_path, Access(**access))
    (found,) = check.run(tmp_path, lambda: time.time() + ahead)["problems"]
    assert found["code"] == "clock_skew"
    seconds, _, rest = found["message"].removeprefix("This server's clock is ").partition(" s ")
    assert (abs(int(seconds) - abs(ahead)) < 3, rest.startswith(said)) == (True, True)
