"""Grains, and the original's debug jobs: one self-test of the agent as a request."""

from __future__ import annotations

import pytest

from tests.fixtures.changes import accepted, carried_out
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_a_self_test_is_complete_when_it_returns(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[0].fqdn
    body = {"cmd": "ceph.selftest_wait", "args": [1]}
    request = carried_out(calamari, calamari.admin.post(f"server/{host}/debug_job", body))
    assert request["headline"] == f"Running ceph.selftest_wait on {host}"
    assert request["server"] == host
    assert request["fsid"] is None


def test_a_self_test_that_raises_fails_with_its_words(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[0].fqdn
    reply = calamari.admin.post(f"server/{host}/debug_job/", {"cmd": "ceph.selftest_exception"})
    request = calamari.wait_for_request(accepted(reply))
    assert request["error"]
    assert "self-inflicted" in request["error_message"]


def test_a_self_test_that_never_returns_can_be_cancelled(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[0].fqdn
    reply = calamari.admin.post(f"server/{host}/debug_job", {"cmd": "ceph.selftest_block"})
    identifier = accepted(reply)
    calamari.wait_for(
        lambda: calamari.admin.get(f"request/{identifier}").json()["phase"] == "submitted"
    )
    assert calamari.admin.post(f"request/{identifier}/cancel").json()["error"]
    assert calamari.wait_for_request(identifier)["error_message"] == "Cancelled"


def test_nothing_but_self_tests_can_be_run(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[0].fqdn
    for command in ("cmd.run", "ceph.rados_commands", "test.ping"):
        reply = calamari.admin.post(f"server/{host}/debug_job", {"cmd": command, "args": []})
        assert reply.status_code == 403, reply
    assert calamari.admin.post(f"server/{host}/debug_job", {}).status_code == 400
    unknown = calamari.admin.post("server/nobody.example.com/debug_job", {"cmd": "ceph.selftest_x"})
    assert unknown.status_code == 404


def test_grains_of_a_host_and_of_the_server_itself(calamari: Calamari) -> None:
    host = calamari.cluster.hosts[1]
    grains = calamari.admin.get(f"server/{host.fqdn}/grains")
    assert grains.status_code == 200, grains
    assert grains.json()["host"] == host.name
    assert calamari.admin.get("server/nobody.example.com/grains").status_code == 404
    own = calamari.admin.get("grains/")
    assert own.status_code == 200, own
    assert own.json()["kernel"] == "Linux"


def test_a_key_that_begins_to_wait_is_an_event(calamari: Calamari) -> None:
    import shutil

    name = "newcomer.calamari.demo"
    salt = calamari.salt
    pki = salt.master_dir / "pki"
    shutil.copy(pki / "minions" / calamari.cluster.hosts[0].fqdn, pki / "minions_pre" / name)
    try:
        # What salt-master says when a minion asks to be let in, from a real bus, by a real restart:
        # the list of keys is read again.
        calamari.restart("salt-gateway")
        calamari.wait_for(
            lambda: f"Key of minion {name} is pending" in calamari.admin.get("event").text
        )
    finally:
        salt.salt_key("-d", name, "-y")
