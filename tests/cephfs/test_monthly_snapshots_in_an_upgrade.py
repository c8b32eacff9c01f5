"""An upgrade that would make a schedule read months as minutes has a risk, whose remedy works."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from cthulhu.errors import NoReply
from cthulhu.orchestrator import monthly_snapshots
from tests.fixtures.cephfs import schedule_module
from tests.fixtures.release import ceph_release


def entries(ask, running, target):
    """The snapshot and the view stand in for those of a managed cluster."""
    system = SimpleNamespace(mdsmap=SimpleNamespace(fs_name="shared"))
    snapshot = SimpleNamespace(
        mds_map=SimpleNamespace(filesystems=[system]),
        daemons=lambda kind: [(None, SimpleNamespace(version=running))],
    )
    view = SimpleNamespace(asker=SimpleNamespace(ask=ask))
    risks = monthly_snapshots.risks_of(lambda: view, snapshot, target)
    return [entry for risk in risks for entry in risk.accept]


@pytest.mark.parametrize(
    ("running", "target", "is_asked"),
    [("16.2.15", "18.2.7", True), ("16.2.15", "17.2.7", False), ("18.2.7", "20.2.4", False)],
)
def test_unknown_schedules_are_a_risk_only_if_the_letters_change(running, target, is_asked):
    def ask(*_, **__):
        raise NoReply("n1")

    assert entries(ask, running, target) == ["cannot_check:snapshot schedules"] * is_asked


@pytest.mark.slow
@pytest.mark.rotating("installed")
@pytest.mark.timeout(600)
def test_a_monthly_retention_of_ceph_16_needs_the_new_letter_too(calamari, cephfs, load_agent):
    if ceph_release() != 16:
        pytest.skip("This release has the new letters")
    agent = load_agent()

    def ask(commands, *_, **__):
        return agent.rados_commands(calamari.fsid, "ceph", commands)["results"]

    with schedule_module(calamari) as schedule:
        schedule("add", path="/", snap_schedule="1d")
        schedule("retention add", path="/", retention_spec_or_period="7d6m")
        assert entries(ask, "16.2.15", "18.2.7") == ["data_lost:snapshots of shared"]
        calamari.ceph("fs", "snap-schedule", "retention", "add", "/", "M", "6", "--fs", "shared")
        assert entries(ask, "16.2.15", "18.2.7") == []
