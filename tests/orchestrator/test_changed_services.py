"""A service that is changed: its daemons follow, and never all at once."""

from __future__ import annotations

import pytest

from cthulhu.errors import Invalid
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.snapshot import ModuleState
from tests.fixtures.orchestrator.model import Model, empty_disk

from .test_deployment import daemons, with_specs

pytestmark = pytest.mark.thorough

WEB = {"service_type": "rgw", "service_id": "web", "placement": {"hosts": ["n1", "n2"]}}


@pytest.fixture
def model() -> Model:
    made = with_specs(Model().bootstrapped())
    made.apply(WEB)
    made.settle()
    return made


def test_new_options_reach_one_daemon_at_a_time(model: Model) -> None:
    model.apply({**WEB, "rgw_frontend_port": 8080})
    assert len(decide(model.snapshot())[0]) == 1
    assert model.settle() == ["Reconfiguring rgw.web.n1 on n1", "Reconfiguring rgw.web.n2 on n2"]


def test_options_that_fail_on_one_daemon_are_not_tried_on_the_next(model: Model) -> None:
    model.apply({**WEB, "rgw_frontend_port": 22})
    model.fails = lambda _: "the port is taken"
    assert model.settle() == ["Reconfiguring rgw.web.n1 on n1"]


def test_a_daemon_goes_only_when_its_successor_runs(model: Model) -> None:
    model.apply({**WEB, "placement": {"hosts": ["n3"]}})
    model.fails = lambda _: "the port is taken"
    assert model.settle() == ["Deploying rgw.web.n3 on n3"]
    assert any("n3: the port is taken" in wait.why for wait in model.waits)
    model.fails, model.failures = lambda _: None, {}
    model.settle()
    assert daemons(model, "rgw") == ["rgw.web.n3"]


@pytest.mark.parametrize("kind", ["mon", "mgr"])
def test_a_label_that_no_host_has_does_not_remove_essential_daemons(
    model: Model, kind: str
) -> None:
    model.apply({"service_type": kind, "placement": {"label": "misspelt"}})
    assert model.settle() == []


def test_its_config_is_set_for_as_long_as_it_has_it(model: Model) -> None:
    model.apply({**WEB, "config": {"rgw enable usage log": True}})
    model.settle()
    assert model.config == {("client.rgw.web", "rgw_enable_usage_log"): "true"}
    model.apply(WEB)
    model.settle()
    assert model.config == {}


def test_a_network_that_a_host_is_not_in_is_named(model: Model) -> None:
    model.apply({**WEB, "networks": ["192.0.2.0/24"]})
    assert model.settle() == []
    assert "n1 has no address in 192.0.2.0/24" in model.waits[0].why


def test_a_restart_waits_until_ceph_can_do_without_the_daemon(model: Model) -> None:
    model.cluster.daemon_actions = [
        {"verb": "restart", "service": "mon", "host": "n1", "daemon": "mon.a", "pid": 1}
    ]
    model.safe = False
    assert model.settle() == []
    model.safe = True
    assert model.settle() == ["Restarting mon.a on n1"]
    assert model.cluster.daemon_actions == []


def test_a_new_disk_that_comes_early_is_kept_for_the_osd_that_is_replaced(model: Model) -> None:
    removal = model.remove_osd(0, replace=True)
    model.hosts[removal.host].disks.append(empty_disk("/dev/sdz"))
    model.settle()
    assert model.hosts[removal.host].disks[-1].osd.id == 0


def test_the_mgr_module_comes_before_a_new_manager_and_follows_an_upgrade(
    model: Model,
) -> None:
    model.cluster.mgr_module = {"state": "installed", "nonce": "", "former_backend": ""}
    model.settle()
    model.apply({"service_type": "mgr", "placement": {"count": 3}})
    assert [line.split()[0] for line in model.settle()] == ["Installing", "Deploying"]
    model.module = ModuleState("newer", "link")
    assert [line.split()[0] for line in model.settle()] == ["Installing"] * 3 + ["Making"]


@pytest.mark.parametrize(
    ("spec", "field"),
    [
        ({"service_type": "nfs", "service_id": "a", "pool": "other"}, "pool"),
        ({"service_type": "crash", "config": {"debug_ms": 1}}, "config"),
        ({**WEB, "rgw_frontend_type": "civetweb"}, "rgw_frontend_type"),
        ({**WEB, "ssl": True}, "rgw_frontend_ssl_certificate"),
    ],
)
def test_an_option_that_would_have_no_effect_is_refused(spec: dict, field: str) -> None:
    with pytest.raises(Invalid) as refused:
        checked(spec)
    assert refused.value.field == field
