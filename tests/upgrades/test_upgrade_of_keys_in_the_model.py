"""An upgrade to a version with the key type aes256k ends with new keys for the daemons."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from cthulhu.cluster.maps import Health, HealthCheck
from cthulhu.orchestrator.pending_changes import of_upgrade
from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.snapshot import ClusterSnapshot
from cthulhu.orchestrator.steps import upgrade_keys
from cthulhu.persistence.orchestrator import Upgrade
from tests.fixtures.orchestrator.model import ModelHost

from .upgrading import Upgrading

pytestmark = pytest.mark.thorough

NEW = "20.2.4"
CIPHER = "Setting auth_service_cipher to aes256k"


class Rotating(Upgrading):
    """On Ceph 18. Its monitors raise the health errors of 20.2.4 as soon as one of them runs that."""

    def __init__(self) -> None:
        self.errors: set[str] = set()
        super().__init__()
        self.run("18.2.7")
        self.release = "reef"

    def start(self, version: str = NEW, **only: Any) -> Rotating:
        whole = {"types": [], "hosts": [], "services": [], "limit": None, "paused": ""}
        self.cluster.upgrade = Upgrade(version=version, **whole | only)
        return self

    def old_keys(self) -> set[str]:
        daemons = (each for host in self.hosts.values() for each in host.daemons.values())
        return {it.name for it in daemons if it.type != "rgw" and it.key_type != "aes256k"}

    def snapshot(self) -> ClusterSnapshot:
        codes = set(self.errors)
        if (first := self.hosts["n1"].daemons.get("mon.a")) and first.version == NEW:
            codes |= {upgrade_keys.OLD_KEYS} if self.old_keys() else set()
            codes |= {upgrade_keys.OLD_TICKETS} if self.cipher == "aes" else set()
        checks = {code: HealthCheck("HEALTH_ERR") for code in codes}
        health = Health("HEALTH_ERR" if checks else "HEALTH_OK", checks=checks)
        return replace(super().snapshot(), health=health)

    def _rotate_key(self, host: ModelHost, given: dict[str, Any]) -> None:
        super()._rotate_key(host, given)
        self.silent_mons.discard(given["name"].removeprefix("mon."))


@pytest.fixture
def upgraded() -> Rotating:
    """It runs 20.2.4 with its old keys."""
    model = Rotating()
    model.run(NEW)
    model.release = "tentacle"
    return model


def rotated(headlines: list[str]) -> list[str]:
    return [line.split()[4] for line in headlines if line.startswith("Rotating")]


def test_keys_are_rotated_after_all_restarts_and_the_plan_says_so() -> None:
    model = Rotating().start()
    planned = [row.headline for row in of_upgrade(model.snapshot(), model.cluster.upgrade)]
    done = model.settle()
    *rotations, last = done[done.index("Setting require_osd_release to tentacle") + 1 :]
    names = rotated(rotations)
    assert [name[:3] for name in names] == ["mon"] * 3 + ["mgr"] * 2 + ["osd"] * 4 + ["mds"] * 4
    assert (last, model.old_keys(), model.cluster.upgrade) == (CIPHER, set(), None)
    assert {line.split()[1] for line in planned if line.endswith("with a new key")} == set(names)
    assert planned[-1] == "Set auth_service_cipher to aes256k"


@pytest.mark.parametrize(
    ("version", "asked"),
    [("18.2.8", False), ("19.2.5", False), ("19.2.6", True), ("20.2.3", False), ("21.2.0", True)],
)
def test_only_versions_with_the_new_type_rotate_keys(version: str, asked: bool) -> None:
    assert upgrade_keys.is_asked_for(version) == asked


def test_an_upgrade_to_the_running_version_only_rotates_and_a_second_does_nothing(
    upgraded: Rotating,
) -> None:
    done = upgraded.start().settle()
    assert (len(rotated(done)), done[13:]) == (13, [CIPHER])
    for name in [it for it in upgraded.cluster.annotations if it.startswith(upgrade_keys.ROTATED)]:
        upgraded.cluster.annotate(name, None)
    assert list(of_upgrade(upgraded.start().snapshot(), upgraded.cluster.upgrade)) == []
    assert (upgraded.settle(), upgraded.cluster.upgrade) == ([], None)


def test_any_other_health_error_still_halts_it(upgraded: Rotating) -> None:
    upgraded.errors = {"PG_DAMAGED"}
    assert upgraded.start().settle() == []
    assert "HEALTH_ERR (PG_DAMAGED)" in upgraded.why()


def test_each_restart_passes_the_admission_check(upgraded: Rotating) -> None:
    upgraded.start().settle_until("Rotating the key of osd")
    upgraded.safe = False
    assert upgraded.settle() == []
    assert "PGs is not known" in upgraded.why()


def test_it_goes_no_further_than_a_daemon_that_is_not_back(upgraded: Rotating) -> None:
    upgraded.start().settle_until("Rotating the key of osd.0")
    upgraded.do(*decide(upgraded.snapshot())[0])
    upgraded.osds[0]["up"] = False
    assert upgraded.settle() == []
    assert "osd.0 on n1 is not up" in upgraded.why()


def test_a_pause_holds_it_and_a_failed_step_is_repeated(upgraded: Rotating) -> None:
    upgraded.start().settle_until("Rotating the key of mgr.n1")
    upgraded.cluster.upgrade["paused"] = "It has failed"
    assert upgraded.settle() == []
    upgraded.cluster.upgrade["paused"] = ""
    assert rotated(upgraded.settle())[0] == "mgr.n1"


def test_the_key_of_the_monitors_waits_until_all_are_in_the_quorum(upgraded: Rotating) -> None:
    upgraded.silent_mons.add("c")
    assert upgraded.start().settle() == []
    assert "The quorum lacks mon.c" in upgraded.why()


def test_a_monitor_that_has_missed_the_new_key_gets_it_first(upgraded: Rotating) -> None:
    upgraded.change("mon.a", key_type="aes256k")
    upgraded.silent_mons.add("c")
    assert rotated(upgraded.start().settle())[:2] == ["mon.c", "mon.b"]


def test_stopped_daemons_stay_stopped_and_a_stopped_osd_holds_up_nothing(
    upgraded: Rotating,
) -> None:
    upgraded.ranks = {"home.n1": "up:active"}
    for name in ("osd.0", "mds.home.n4"):
        upgraded.change(name, state="stopped", version=None)
    upgraded.osds[0]["up"] = False
    assert upgraded.start().settle()[-2:] == [CIPHER, "Rotating the key of osd.0 on n1"]
    given = [step.plan.commands[0][1] for step in upgraded.steps if step.plan.commands]
    assert [it["name"] for it in given if it.get("stopped")] == ["mds.home.n4", "osd.0"]
    assert (upgraded.old_keys(), upgraded.cluster.upgrade) == (set(), None)


@pytest.mark.parametrize(
    ("only", "names"),
    [({"types": ["mgr"]}, ["mgr.n1", "mgr.n4"]), ({"limit": 2}, ["mon.a", "mon.b"])],
)
def test_a_stage_rotates_only_what_it_selects(
    upgraded: Rotating, only: dict[str, Any], names: list[str]
) -> None:
    assert rotated(upgraded.start(**only).settle()) == names
    assert (upgraded.cipher, upgraded.cluster.upgrade) == ("aes", None)


def test_a_stage_that_leaves_old_daemons_rotates_nothing() -> None:
    model = Rotating().start(types=["mon", "mgr"])
    assert (rotated(model.settle()), model.cipher, model.cluster.upgrade) == ([], "aes", None)
