"""Specs as cephadm's users write them, and as it exports them."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.base.redaction import redacted
from cthulhu.errors import Invalid
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.daemon_types import options_of
from cthulhu.orchestrator.specs import read_specs


@pytest.mark.parametrize("kind", ["mon", "mgr", "crash", "node-exporter"])
def test_an_id_that_repeats_the_type_is_passed_over(kind: str) -> None:
    given = {"service_type": kind, "service_id": kind, "service_name": kind}
    assert checked(given) == checked({"service_type": kind})


@pytest.mark.parametrize(
    ("name", "given", "options", "config"),
    [
        ("rgw.a", {"only_bind_port_on_networks": True, "generate_cert": False}, {}, {}),
        ("rgw.a", {"rgw_frontend_extra_args": ["a=1"]}, {"rgw_frontend_extra_args": ["a=1"]}, {}),
        ("rgw.a", {"disable_multisite_sync_traffic": True}, {}, {"rgw_run_sync_thread": False}),
        ("rgw.a", {"rgw_user_counters_cache": True}, {}, {"rgw_user_counters_cache": True}),
        ("prometheus", {"retention_time": " 1d12h "}, {"retention_time": "1d12h"}, {}),
        ("prometheus", {"retention_size": "1.5GB"}, {"retention_size": "1.5GB"}, {}),
        ("alertmanager", {"secure": True}, {}, {}),
    ],
)
def test_an_option_has_its_effect(name: str, given: Any, options: Any, config: Any) -> None:
    spec = checked({"service_name": name, "spec": given})
    assert (options_of(spec), spec.config) == (options, config)
    assert checked(spec.to_json()) == spec


def test_webhooks_reach_the_alertmanager_and_are_not_shown() -> None:
    urls = {"default_webhook_urls": ["https://chat.example/s3cr3t"]}
    spec = checked({"service_type": "alertmanager", "spec": {"user_data": urls}})
    assert options_of(spec) == {"webhooks": urls["default_webhook_urls"]}
    assert "s3cr3t" not in str(redacted([spec.to_json(), options_of(spec)]))


@pytest.mark.parametrize(
    ("name", "given", "words"),
    [
        ("prometheus", {"retention_time": "30"}, "one of the units y, w"),
        ("prometheus", {"retention_time": 30}, "one of the units y, w"),
        ("prometheus", {"retention_size": "50gb"}, "one of the units B, KB"),
        ("rgw.a", {"rgw_frontend_extra_args": ["a\nb"]}, "list of `name=value`"),
        ("rgw.a", {"generate_cert": True}, "certificate authority"),
        ("nfs.a", {"virtual_ip": "10.0.0.9"}, "needs an ingress"),
        ("mon", {"crush_locations": {"n1": ["rack=a"]}}, "`location` of its host"),
        ("alertmanager", {"user_data": {"other": 1}}, "does not support `user_data`"),
    ],
)
def test_one_that_would_not_work_is_refused_by_name(name: str, given: Any, words: str) -> None:
    with pytest.raises(Invalid, match=words) as refusal:
        checked({"service_name": name, "spec": given})
    assert [refusal.value.field] == list(given)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (
            "service_type: ceph-exporter\nspec: {prio_limit: 5}",
            "no service of type `ceph-exporter`",
        ),
        ("service_type: rwg\nspec: {ssl: true}", "no service of type `rwg`"),
        ("service_type: osd\ndata_devices:\n  size: 1T:\n", "Line 3: .* in quotes"),
        ("service_type: crash\nplacement:\n  host_pattern: *\n", "Line 3: .* in quotes"),
        ("service_type: crash\nplacement:\n  hosts: [101, 102]", "Line 3: .*`101`.* in quotes"),
        ("service_type: osd\nhost_pattern: a*\nplacement: {count: 1}", "Line 2: .*Move it into"),
    ],
)
def test_a_message_names_the_cause(text: str, words: str) -> None:
    with pytest.raises(Invalid, match=words):
        read_specs(text)


def test_values_under_config_mean_what_was_written() -> None:
    spec = checked(
        "service_type: mon\nconfig: {osd_pool_default_pg_autoscale_mode: off,"
        " mon_allow_pool_delete: off, admin_socket_mode: 0660, mon_max_pg_per_osd: 300}"
    )
    assert list(spec.config.values()) == ["off", False, "0660", 300]
