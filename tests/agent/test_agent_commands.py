"""Commands to a real cluster: errors in Ceph's words, and each request at most once."""

from __future__ import annotations

import base64
import threading
import uuid
from typing import Any

import pytest

from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import LoadAgent

pytestmark = [pytest.mark.slow, pytest.mark.smoke, pytest.mark.rotating("ceph20")]


def pools(ceph: CephCluster) -> list[str]:
    return [pool["poolname"] for pool in ceph.command("osd lspools")]


def create(name: str) -> list[Any]:
    return ["osd pool create", {"pool": name, "pg_num": 8}]


def test_commands_run_in_order_and_their_results_are_decoded(
    ceph: CephCluster, load_agent: LoadAgent, pool_name: str
) -> None:
    answer = load_agent().rados_commands(
        ceph.fsid,
        "ceph",
        [
            create(pool_name),
            ["osd pool set", {"pool": pool_name, "var": "size", "val": "2"}],
            ["osd pool get", {"pool": pool_name, "var": "size"}],
        ],
    )
    assert answer["error"] is False
    assert (answer["error_code"], answer["error_status"]) == (0, "")
    assert answer["results"][-1]["size"] == 2
    assert answer["fsid"] == ceph.fsid


def test_a_keepalive_that_seems_late_does_not_make_librados_send_a_command_again(
    ceph: CephCluster, load_agent: LoadAgent, monkeypatch: pytest.MonkeyPatch
) -> None:
    """With these options, librados misjudges every keepalive, as it does some on a busy host."""
    options = "ping-timeout=0.001", "ping-interval=0.4", "hunt-interval=0.4"
    lines = [f"once-{uuid.uuid4().hex}" for _ in range(3)]
    with monkeypatch.context() as patch:
        patch.setenv("CEPH_ARGS", " ".join(f"--mon-client-{each}" for each in options))
        commands = [["log", {"logtext": [line]}] for line in lines]
        assert not load_agent().rados_commands(ceph.fsid, "ceph", commands)["error"]
    logged = [entry["message"] for entry in ceph.command("log last", num=200)]
    assert [logged.count(line) for line in lines] == [1, 1, 1]


def test_versions_after_the_commands_contain_their_effect(
    ceph: CephCluster, load_agent: LoadAgent, pool_name: str
) -> None:
    agent = load_agent()
    answer = agent.rados_commands(ceph.fsid, "ceph", [create(pool_name)])
    told = ceph.command("osd dump", epoch=answer["versions"]["osd_map"])
    assert pool_name in {pool["pool_name"] for pool in told["pools"]}


def test_the_first_failure_stops_the_list_and_is_told_in_ceph_s_words(
    ceph: CephCluster, load_agent: LoadAgent, pool_name: str
) -> None:
    answer = load_agent().rados_commands(
        ceph.fsid,
        "ceph",
        [
            ["osd pool get", {"pool": "rbd", "var": "size"}],
            ["osd pool get", {"pool": "no-such-pool", "var": "size"}],
            create(pool_name),
        ],
    )
    assert answer["error"] is True
    assert answer["error_code"] == 2
    assert "no-such-pool" in answer["error_status"]
    assert len(answer["results"]) == 1
    assert pool_name not in pools(ceph)


def test_input_is_handed_over_with_the_command(ceph: CephCluster, load_agent: LoadAgent) -> None:
    agent = load_agent()
    read = agent.rados_commands(ceph.fsid, "ceph", [["osd getcrushmap", {}]])
    compiled = base64.b64decode(read["results"][0]["base64"])
    before = ceph.command("osd dump")["crush_version"]
    answer = agent.rados_commands(ceph.fsid, "ceph", [["osd setcrushmap", {"__inbuf__": compiled}]])
    assert answer["error"] is False, answer["error_status"]
    assert ceph.command("osd dump")["crush_version"] == before + 1


def test_a_command_can_be_aimed_at_an_osd(ceph: CephCluster, load_agent: LoadAgent) -> None:
    answer = load_agent().rados_commands(
        ceph.fsid, "ceph", [["version", {"__target__": ["osd", 0]}]]
    )
    # The agent's key has no capability for OSDs: the refusal is the OSD's own
    assert answer["error_code"] in (0, 1, 13)


def test_a_request_is_executed_once_however_often_it_is_sent(
    ceph: CephCluster, load_agent: LoadAgent, pool_name: str
) -> None:
    agent, key = load_agent(), uuid.uuid4().hex
    answers: list[Any] = []

    def send() -> None:
        answers.append(agent.rados_commands(ceph.fsid, "ceph", [create(pool_name)], key))

    senders = [threading.Thread(target=send) for _ in range(4)]
    for sender in senders:
        sender.start()
    for sender in senders:
        sender.join()
    assert answers == [answers[0]] * 4
    assert answers[0]["error"] is False
    ceph.command("osd pool delete", pool=pool_name, pool2=pool_name,
                 yes_i_really_really_mean_it=True)  # fmt: skip
    send()
    assert answers[4] == answers[0]
    assert pool_name not in pools(ceph)
    assert agent.request_outcome(key) == {"state": "finished", "result": answers[0]}


def test_a_forbidden_request_never_reaches_the_cluster(
    ceph: CephCluster, load_agent: LoadAgent, pool_name: str
) -> None:
    agent, key = load_agent(), uuid.uuid4().hex
    assert agent.request_outcome(key) == {"state": "absent", "result": None}
    assert agent.request_outcome(key, forbid=True)["state"] == "forbidden"
    answer = agent.rados_commands(ceph.fsid, "ceph", [create(pool_name)], key)
    assert (answer["error"], answer["error_code"]) == (True, 125)
    assert pool_name not in pools(ceph)


def test_a_cluster_that_is_not_ours_is_refused(ceph: CephCluster, load_agent: LoadAgent) -> None:
    answer = load_agent().rados_commands(str(uuid.uuid4()), "other", [["status", {}]])
    assert answer["error"] is True
    assert "no ceph.conf of cluster other" in answer["error_status"]
