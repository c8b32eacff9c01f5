"""When the agent installs Diamond, and what it reports. A script stands for salt-call."""

from __future__ import annotations

import json
import os
import socket

import pytest

from calamari_agent.managing import access, diamond, inputs
from calamari_agent.protocol.problems import AgentError
from tests.fixtures.managed_host import FSID

pytestmark = pytest.mark.thorough

SALT_CALL = """\
#!/bin/sh
printf '%s\\n' "$*" >>{place}/applied
cat {place}/answer
"""
DONE = {"local": {"a": {"result": True, "changes": {}, "comment": ""}}}
ELSEWHERE = "192.0.2.10"


class Member:
    """A managed host of a cluster, and a carbon for it."""

    def __init__(self, host, place, carbon):
        self.host, self.place, self.carbon = host, place, carbon
        self.port = carbon.getsockname()[1]
        self.conf = host.places.etc / "ceph.conf"
        self.conf.write_text(f"[global]\nfsid = {FSID}\n")
        self.mark = host.places.root / diamond.MARK
        self.salt_answers(DONE)
        self.diamond_does("exec sleep 60")

    def salt_answers(self, answer):
        (self.place / "answer").write_text(json.dumps(answer))

    def diamond_does(self, script):
        python = self.host.places.root / diamond.HOME / "venv/bin/python"
        python.parent.mkdir(parents=True, exist_ok=True)
        python.write_text(f"#!/bin/sh\n{script}\n")
        python.chmod(0o755)

    def install(self, **changes):
        given = {"release": "r1", "port": self.port, "interval": 60, "pillar": {}}
        given |= {"minion": {"master": "127.0.0.1"}, **changes}
        return diamond.install(self.host, **inputs.checked(diamond.install, given))

    def problem(self, **changes):
        with pytest.raises(AgentError) as refused:
            self.install(**changes)
        return refused.value.problem

    def applied(self):
        """The pillar of each run of the state."""
        log = self.place / "applied"
        lines = log.read_text().splitlines() if log.exists() else []
        pillars = [line.split("state.apply calamari.diamond pillar=")[1] for line in lines]
        return [json.loads(pillar)["calamari"]["diamond"] for pillar in pillars]

    def pid(self):
        return self.host.units.states([diamond.UNIT])[diamond.UNIT].pid


@pytest.fixture
def member(host, tmp_path, monkeypatch):
    program = tmp_path / "salt-call"
    program.write_text(SALT_CALL.format(place=tmp_path))
    program.chmod(0o755)
    monkeypatch.setattr(diamond, "SALT_CALL", (str(program),))
    monkeypatch.setattr(diamond, "STARTED_AFTER", 0.0)
    with socket.create_server(("127.0.0.1", 0)) as carbon:
        yield Member(host, tmp_path, carbon)


def test_diamond_is_installed_once_and_again_only_when_something_changes(member):
    assert member.install() == {"state": "running", "carbon": f"127.0.0.1:{member.port}"}
    first = member.pid()
    member.install()
    assert (len(member.applied()), member.pid()) == (1, first)
    member.install(release="r2")
    assert member.pid() not in (None, first)
    member.install(release="r2", interval=10)
    member.install(release="r2", interval=10, pillar={"detail": "all"})
    assert len(member.applied()) == 4


def test_the_pillar_counts_but_for_the_interval_and_packages(member):
    carbon = f"localhost:{member.port}"
    pillar = {"detail": "all", "carbon": carbon, "interval": 5, "manage_packages": True}
    member.install(pillar=pillar, address=ELSEWHERE)
    (given,) = member.applied()
    assert [given[key] for key in pillar] == ["all", carbon, 60, False]
    assert given["run_dirs"] == [str(member.host.settings.run_dir)]


@pytest.mark.parametrize("path", [f"{diamond.ETC}/diamond.conf", diamond.UNIT_FILE])
def test_a_diamond_that_root_has_set_up_is_neither_updated_nor_removed(member, path):
    theirs = member.host.places.root / path
    theirs.parent.mkdir(parents=True)
    theirs.write_text("theirs")
    assert member.install() == {"state": "manual"}
    member.conf.unlink()
    access.leave(member.host, FSID)
    assert (member.applied(), theirs.read_text()) == ([], "theirs")


def test_root_hands_it_over_with_an_empty_file_and_a_masked_unit_stays_masked(member):
    member.mark.parent.mkdir(parents=True)
    member.mark.touch()
    assert member.install()["state"] == "running"
    unit = member.host.places.root / diamond.UNIT_FILE
    unit.parent.mkdir(parents=True)
    unit.symlink_to(os.devnull)
    assert member.install(release="r2") == {"state": "manual"}


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        ({"local": ["No matching sls found"]}, "No matching sls found"),
        (
            {
                "local": {
                    "b": {"result": False, "changes": {}, "comment": "requisite", "__run_num__": 2},
                    "a": {"result": False, "changes": {"stderr": "No space"}, "__run_num__": 1},
                }
            },
            "No space",
        ),
        ("not Salt's", '"not Salt\'s"'),
    ],
)
def test_a_failed_installation_names_its_first_cause_and_is_tried_again(member, answer, reason):
    member.salt_answers(answer)
    problem = member.problem()
    assert problem["code"] == "diamond_not_installed"
    assert problem["message"].endswith(f"failed: {reason}")
    member.salt_answers(DONE)
    assert member.install()["state"] == "running"
    assert len(member.applied()) == 2


def test_a_diamond_that_exits_is_reported_with_its_log(member, monkeypatch):
    monkeypatch.setattr(diamond, "STARTED_AFTER", 0.5)
    member.diamond_does("echo no such collector; exit 1")
    problem = member.problem()
    assert problem["code"] == "diamond_not_running"
    assert problem["message"].endswith("no such collector")


def test_one_that_root_has_stopped_stays_stopped(member):
    member.install()
    member.host.units.stop(diamond.UNIT)
    assert member.problem()["code"] == "diamond_not_running"
    assert member.pid() is None


def test_it_keeps_running_while_carbon_cannot_be_reached(member):
    member.carbon.close()
    assert member.problem()["code"] == "carbon_unreachable"
    assert member.pid()


def test_a_carbon_on_the_servers_loopback_serves_only_the_server_itself(member, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(diamond, "_is_this_host", lambda name: name != ELSEWHERE)
        problem = member.problem(address="127.0.0.1", minion={"master": ELSEWHERE})
    assert problem["code"] == "carbon_on_loopback"
    assert "carbon_bind" in problem["fix"]
    assert not member.mark.parent.exists()
    assert member.install(address="127.0.0.1")["state"] == "running"


@pytest.mark.parametrize("address", ["two words", "it's", "-x", ""])
def test_an_address_is_a_name_or_a_number(member, address):
    assert member.problem(address=address)["field"] == "address"


def test_it_is_removed_with_the_last_cluster_and_a_late_call_installs_nothing(member):
    member.install()
    access.leave(member.host, "11111111-1111-4111-8111-111111111111")
    assert member.pid()
    member.conf.unlink()
    access.leave(member.host, FSID)
    assert member.install() == {"state": "unused"}
    assert member.pid() is None
    assert list(member.host.places.root.rglob("*diamond*")) == []
