"""Two installations of Calamari report to one real Alertmanager."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from calamari_demo import processes
from cthulhu.monitoring.notifications import alertmanager as sender

from .installation import Installation, problem
from .night import alertmanager

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def wait_for(condition, seconds=20):
    assert processes.wait_until(condition, seconds)


@pytest.fixture
def manager(tmp_path):
    with alertmanager(tmp_path / "alertmanager", SimpleNamespace(wait_for=wait_for)) as started:
        yield started


@pytest.fixture
def install(store, tmp_path, manager):
    def installed(name):
        given = {"webhook_url": manager.url, "calamari_url": f"https://{name}.invalid"}
        return Installation(store, tmp_path, name, kind="alertmanager", **given)

    return installed


def links(manager, name):
    return sorted(alert["generatorURL"] for alert in manager.named(name))


def test_an_installation_resolves_only_its_own_problem(manager, install):
    berlin, munich = install("berlin"), install("munich")
    for site in (berlin, munich):
        site.problems = [problem("disk")]
        site.step()
    assert len(manager.named("CalamariProblem")) == 2
    munich.restart()
    munich.problems = []
    munich.step()
    wait_for(lambda: links(manager, "CalamariProblem") == ["https://berlin.invalid/"])


def test_the_heartbeat_of_a_dead_installation_ends_while_the_other_lives(
    manager, install, monkeypatch
):
    monkeypatch.setattr(sender, "HEARTBEAT_VALID_SECONDS", 5.0)
    berlin, munich = install("berlin"), install("munich")
    berlin.step()
    munich.step()
    munich.restart()
    munich.step()
    assert len(manager.named("CalamariHeartbeat")) == 2

    def is_only_munich_alive():
        munich.step()
        return links(manager, "CalamariHeartbeat") == ["https://munich.invalid/"]

    wait_for(is_only_munich_alive)


def test_a_problem_from_2_4_0_keeps_its_labels_until_it_ends(manager, install):
    berlin = install("berlin")
    berlin.upgrade_from_2_4_0(problem("disk"))
    berlin.step()
    (alert,) = manager.named("CalamariProblem")
    labels = {"alertname": "CalamariProblem", "problem": "disk", "severity": "warning"}
    assert alert["labels"] == labels
    berlin.problems = []
    berlin.step()
    wait_for(lambda: not manager.named("CalamariProblem"))
