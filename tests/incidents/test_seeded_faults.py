"""Seeded faults on real daemons with a client: the faulty object is the first suspect."""

from __future__ import annotations

import pytest

from .conftest import keep
from .faults import KINDS
from .trial import trials

pytestmark = [pytest.mark.slow, pytest.mark.timeout(5400)]


def wrong(results):
    return [it for it in results if not it["agents"]["is_right"]]


def test_each_kind_of_fault_is_named(lab):
    lab.losses = (15,)  # a loss of 5 % does not always delay operations enough for an incident
    assert not wrong(trials(lab, {"agents": lab.calamari()}, range(len(KINDS))))


@pytest.mark.soak
@pytest.mark.parametrize("half", [0, 1])
def test_nine_of_ten_faults_are_named(lab, servers, half):
    """Twenty in all. The last is a third harmful option, so that each of them is tried."""
    results = trials(lab, servers, [*range(19), 20][half::2])
    keep(f"faults_{half}", results)
    assert len(wrong(results)) <= 1
