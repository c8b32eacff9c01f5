"""Which changes of exports are risks. A fixed inventory stands in for the agent's."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from cthulhu.storage.nfs import inventory
from cthulhu.storage.nfs.changes import NfsExportRequestFactory
from cthulhu.storage.nfs.inventory import Access, Export, Gateway, NfsInventory, Service
from tests.fixtures.service.checked_factory import Checked

NET = "10.0.0.0/24"
NEW = {"nfs_cluster": "share", "pseudo_path": "/new", "bucket": "photos", "clients": [NET]}
GATEWAYS = [Gateway("n1", "10.0.0.1", None, "running", None)]


@pytest.fixture
def known(monkeypatch):
    export = Export("share", 1, "/old", "home", None, "/", Access(False, "none", [NET]))
    found = NfsInventory(["share"], [export])
    monkeypatch.setattr(inventory, "current", lambda view: found)
    return found


@pytest.fixture
def factory(known):
    view = SimpleNamespace(endpoints=lambda kind: [], release=20)
    return Checked("nfs_export", NfsExportRequestFactory(view))


def entries(risks):
    return [entry for risk in risks for entry in risk.accept]


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ({}, []),
        ({"squash": "all"}, []),
        ({"squash": "none"}, [f"wider_access:export share:/new to {NET} rw squash none"]),
        ({"clients": ["*"]}, ["wider_access:export share:/new to everybody rw squash root"]),
    ],
)
def test_a_new_export_is_a_risk_for_everybody_or_for_root_in_calls_and_specs(
    factory, body, expected
):
    assert entries(factory.create(NEW | body).risks) == expected
    assert entries(each.risk for each in factory.openings({}, NEW | body)) == expected


def test_an_older_export_keeps_root_unsquashed_when_another_field_changes(factory):
    plan = factory.update("share/1", {"clients": [NET, "10.0.1.5"]})
    assert plan.commands[0][1]["access"]["squash"] == "none"
    assert entries(plan.risks) == ["wider_access:export share:/old to 10.0.1.5 rw squash none"]


@pytest.mark.parametrize(
    "body", [{"clients": ["10.0.0.5"]}, {"read_only": True}, {"squash": "root"}]
)
def test_narrowing_an_export_names_who_loses_access(factory, body):
    assert entries(factory.update("share/1", body).risks) == [f"in_use:export share:/old by {NET}"]


def test_named_clients_behind_an_ingress_that_hides_them_are_a_risk(factory, known):
    known.services["share"] = Service(virtual_ip="10.0.0.100")
    assert entries(factory.create(NEW).risks) == ["wider_access:export share:/new to the ingress"]
    known.services["share"].passes_addresses = True
    assert not factory.create(NEW).risks


@pytest.mark.parametrize("is_old", [False, True])
def test_a_change_for_which_ceph_restarts_the_gateways_is_a_risk(factory, known, is_old):
    known.services["share"], known.exports[0].lacks_mount_path = Service(GATEWAYS), is_old
    risks = factory.update("share/1", {"read_only": True}).risks
    assert ("clients_disconnected:nfs.share" in entries(risks)) == is_old
