"""A placement that finds no host removes no daemon."""

from __future__ import annotations

import pytest

from cthulhu.errors import Invalid
from cthulhu.orchestrator.preview import preview
from tests.fixtures.orchestrator.declared import declared_model

from .placing import Placing

SERVICES = ("mon", "mgr", "mds.home", "rgw.web", "crash")


def running(name: str) -> Placing:
    model = Placing(4)
    model.label("here", "n1", "n2", "n3")
    model.place(name, "label:here")
    return model


@pytest.mark.parametrize("name", SERVICES)
@pytest.mark.parametrize("placement", ["label:heer", "2 x*", "regex:x", "label:here n[4]"])
def test_it_is_refused_for_a_service_that_has_daemons(name: str, placement: str) -> None:
    with pytest.raises(Invalid, match="No host matches") as refusal:
        running(name).plan(name, placement)
    assert refusal.value.field == "placement"


def test_the_refusal_suggests_the_label() -> None:
    with pytest.raises(Invalid, match="Did you mean the label `here`"):
        running("mgr").plan("mgr", "label:heer")


def test_a_cluster_spec_is_refused_in_the_same_way() -> None:
    services = [{"service_name": "mds.home", "placement": {"label": "heer"}}]
    with pytest.raises(Invalid, match="No host matches"):
        declared_model({"hosts": ["n1", "n2", "n3"], "services": services}, running("mds.home"))


def test_a_new_service_waits_until_hosts_get_its_label() -> None:
    model = Placing()
    assert model.place("rgw.web", "label:later") == []
    model.label("later", "n2")
    assert model.settle() == ["Deploying rgw.web.n2 on n2"]


@pytest.mark.parametrize("name", SERVICES)
def test_daemons_stay_when_the_last_label_is_removed_and_the_preview_says_so(name: str) -> None:
    model = running(name)
    model.label("here")
    assert model.settle() == []
    assert any("No host" in wait.why for wait in model.waits if wait.about == name)
    plan = preview(model.snapshot(), model.snapshot().service(name).spec)
    assert (plan.removes, sum("stays" in note for note in plan.notes)) == ([], 3)


@pytest.mark.parametrize("name", SERVICES)
@pytest.mark.parametrize("placement", ["n4", "n1 n4"])
@pytest.mark.parametrize("state", ["offline", "maintenance", "no address"])
def test_daemons_stay_while_their_new_host_cannot_take_one(
    name: str, placement: str, state: str
) -> None:
    model = running(name)
    host = model.hosts["n4"]
    host.online, host.desired.maintenance = state != "offline", state == "maintenance"
    networks = ["10.88.0.0/30"] if state == "no address" else []
    model.place(name, placement, networks=networks)
    assert model.hosts_of(name) == "n1 n2 n3"


def test_daemons_stay_if_only_a_drained_host_matches() -> None:
    model = running("rgw.web")
    model.label("_no_schedule", "n4")
    assert model.place("rgw.web", "n4") == []


def test_a_drain_still_removes_them_but_not_the_last_manager() -> None:
    model = running("rgw.web")
    model.place("mgr", "n1")
    model.label("here")
    model.label("_no_schedule", "n1")
    model.settle()
    assert (model.hosts_of("rgw.web"), model.hosts_of("mgr")) == ("n2 n3", "n1")


@pytest.mark.parametrize("name", SERVICES)
def test_a_placement_that_matches_other_hosts_moves_them(name: str) -> None:
    model = running(name)
    model.place(name, "n[2-4]")
    assert model.hosts_of(name) == "n2 n3 n4"
