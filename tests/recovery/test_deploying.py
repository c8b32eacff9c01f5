"""The set-up gives rbd-mirror to the orchestrator that a cluster has. Hosts and cephadm are scripted."""

from __future__ import annotations

import pytest

from cthulhu.cluster.connected import ReadOnly
from cthulhu.recovery.deploying import Deployer, Deployment
from cthulhu.requests.caller import Caller
from tests.cephadm import scripted_cephadm
from tests.cephadm.conftest import cephadm  # noqa: F401
from tests.fixtures.orchestrator import model
from tests.fixtures.service.fake_hosts import wait_for

pytestmark = pytest.mark.thorough

ADMIN = Caller("admin")


def deployer_of(manager):
    return Deployer(manager.foreign)


def test_cephadm_gets_one_spec_however_often_the_step_is_repeated(cephadm):  # noqa: F811
    deployer, fsid = deployer_of(cephadm.manager), scripted_cephadm.FSID
    assert deployer.commands(cephadm.manager.cluster(fsid).view) == []
    first = deployer.deploy(fsid, ADMIN)
    assert deployer.deploy(fsid, ADMIN).request in (first.request, None)
    assert not cephadm.ended(first.request).error
    assert deployer.deploy(fsid, ADMIN) == Deployment(True, None)
    assert [(spec["service_type"], spec["placement"]) for spec in cephadm.specs] == [
        ("rbd-mirror", {"count": 2})
    ]


def test_a_key_that_may_not_change_cephadm_gets_its_command(cephadm):  # noqa: F811
    cephadm.connect(ReadOnly("The key is read-only", "ceph auth caps"))
    view = cephadm.manager.cluster(scripted_cephadm.FSID).view
    assert deployer_of(cephadm.manager).commands(view) == ["ceph orch apply rbd-mirror  # in ceph"]


def test_managed_hosts_get_two_daemons(there):
    def daemons():
        names = (name for host in there.model.hosts.values() for name in host.daemons)
        return [name for name in names if name.startswith("rbd-mirror.")]

    deployer = deployer_of(there.manager)
    assert deployer.commands(there.manager.cluster(model.FSID).view) == []
    assert deployer.deploy(model.FSID, ADMIN) == Deployment(True, None)
    wait_for(lambda: len(daemons()) == 2)


def test_a_service_of_the_operator_keeps_its_placement(there):
    spec = {"service_type": "rbd-mirror", "placement": {"hosts": ["n3"]}}
    there.service.write("POST", "service", model.FSID, spec=spec)
    deployer_of(there.manager).deploy(model.FSID, ADMIN)
    assert there.service.get("service/rbd-mirror", model.FSID)["placement"] == "n3"
