"""The tutorial's cluster is made and deleted ten times, while everybody is killed once."""

from __future__ import annotations

import random
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import deploy, tutorial
from tests.fixtures.interrupted_changes import VICTIMS
from tests.fixtures.orchestrator.declared import declared_model, shape
from tests.fixtures.rack import Managed, own_rack
from tests.fixtures.seeds import rounds

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own")) as made:
        yield made


@pytest.mark.parametrize("seed", rounds(10, without_soak=1))
def test_it_is_always_the_cluster_that_the_model_makes_and_nothing_stays(
    managed: Managed, seed: int
) -> None:
    deployed = deploy(managed, random.Random(seed).sample(VICTIMS, len(VICTIMS)), seed)
    try:
        model = declared_model(tutorial()[0])
        model.settle()
        assert sorted((row["host"], row["type"]) for row in deployed.get("daemon")) == shape(model)
        assert deployed.ceph("osd", "ls") == [0, 1, 2, 3]
        epochs = range(1, deployed.ceph("mon", "dump")["epoch"] + 1)
        assert max(len(deployed.ceph("mon", "dump", str(epoch))["mons"]) for epoch in epochs) == 3
    finally:
        deployed.destroy()
    for host in deployed.hosts.values():
        assert host.run("find", "/etc/ceph", "/var/lib/ceph", "-type", "f").stdout == ""
        assert host.run("pgrep", "ceph-(mon|mgr|osd|mds)|radosgw", check=False).stdout == ""
    assert managed.admin.get("cluster").json() == []
