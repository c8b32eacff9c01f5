"""Scopes against the URLs that there are, and against the front door."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver
from rest_framework.permissions import AllowAny

from calamari_api.scopes import Permission, Scope
from calamari_rest.grants import FOR_EVERYBODY, all_permissions, required_permissions, scopes
from calamari_rest.scopes import Grants
from tests.fixtures.web.fake_cthulhu import REQUEST_ID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, client_of, make_role

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

ROOT = Path(__file__).resolve().parents[2]
V1 = CLUSTER.replace("v2", "v1")
HOST = "/api/v2/server/figment000.example.com"
KEY = "/api/v2/key/figment000.example.com"

CALLS = (
    ("cluster", "read", "GET", "/api/v2/cluster"),
    ("cluster", "read", "GET", f"{V1}/space"),
    ("cluster", "read", "GET", f"{CLUSTER}/status"),
    ("cluster", "read", "GET", f"{CLUSTER}/load"),
    ("cluster", "create", "POST", "/api/v2/cluster"),
    ("cluster", "delete", "DELETE", CLUSTER),
    ("health", "read", "GET", f"{V1}/health_counters"),
    ("health", "read", "GET", "/api/v2/notification_target"),
    ("health", "create", "POST", "/api/v2/alert_rule"),
    ("health", "update", "POST", f"{CLUSTER}/health_check/OSD_DOWN/command/mute"),
    ("health", "delete", "DELETE", "/api/v2/alert_rule/1"),
    ("log", "read", "GET", f"{HOST}/event"),
    ("log", "read", "GET", f"{HOST}/log"),
    ("log", "read", "GET", f"{HOST}/log/ceph/ceph.log"),
    ("metrics", "read", "GET", f"{CLUSTER}/metrics"),
    ("metrics", "read", "GET", "/graphite/render"),
    ("metrics", "read", "POST", "/graphite/render"),
    ("metrics", "read", "GET", "/metrics/prometheus"),
    ("metrics", "create", "POST", "/api/v2/metrics/board"),
    ("metrics", "update", "PATCH", "/api/v2/metrics/board/1"),
    ("metrics", "delete", "DELETE", "/api/v2/metrics/board/1"),
    ("task", "read", "GET", f"/api/v2/request/{REQUEST_ID}/output"),
    ("task", "update", "POST", f"/api/v2/request/{REQUEST_ID}/cancel"),
    ("host", "read", "GET", f"{V1}/server"),
    ("host", "read", "OPTIONS", HOST),
    ("host", "update", "POST", f"{HOST}/debug_job/"),
    ("host", "delete", "DELETE", "/api/v2/server"),
    ("reservation", "read", "GET", f"{CLUSTER}/host_reservation"),
    ("reservation", "create", "POST", f"{CLUSTER}/host_reservation"),
    ("reservation", "update", "POST", f"{CLUSTER}/host_reservation/{REQUEST_ID}/release"),
    ("reservation", "delete", "POST", f"{CLUSTER}/host_reservation/{REQUEST_ID}/cancel"),
    ("key", "read", "GET", f"{KEY}/doctor"),
    ("key", "update", "PATCH", "/api/v2/key"),
    ("key", "delete", "DELETE", f"{KEY}/"),
    ("osd", "read", "HEAD", f"{CLUSTER}/osd"),
    ("osd", "read", "GET", f"{V1}/osd/0"),
    ("osd", "update", "PATCH", f"{CLUSTER}/osd"),
    ("osd", "update", "POST", f"{CLUSTER}/osd/0/command/scrub"),
    ("osd", "update", "POST", f"{CLUSTER}/preview"),
    ("osd", "delete", "POST", f"{CLUSTER}/osd/0/command/destroy"),
    ("osd", "delete", "POST", f"{CLUSTER}/osd/0/command/lost"),
    ("osd", "delete", "POST", f"{CLUSTER}/osd/0/command/purge"),
    ("pool", "read", "GET", f"{V1}/pool"),
    ("pool", "read", "GET", f"{CLUSTER}/pool/1/contents"),
    ("pool", "create", "POST", f"{CLUSTER}/pool"),
    ("pool", "create", "POST", f"{CLUSTER}/pool/1/snapshot"),
    ("pool", "update", "PATCH", f"{CLUSTER}/pool/1"),
    ("pool", "delete", "DELETE", f"{CLUSTER}/pool"),
    ("rbd", "read", "GET", f"{CLUSTER}/rbd_image/rbd/a/clients"),
    ("rbd", "create", "POST", f"{CLUSTER}/rbd_snapshot"),
    ("rbd", "update", "PATCH", f"{CLUSTER}/rbd_image/rbd/a"),
    ("rbd", "update", "POST", f"{CLUSTER}/rbd_trash/rbd/1f/command/restore"),
    ("rbd", "delete", "POST", f"{CLUSTER}/rbd_snapshot/rbd/a@s/command/rollback"),
    ("rbd", "delete", "POST", f"{CLUSTER}/rbd_image/rbd/a/command/resync"),
    ("rbd", "delete", "DELETE", f"{CLUSTER}/rbd_image/rbd/a"),
    ("cephfs", "read", "GET", f"{CLUSTER}/subvolume"),
    ("cephfs", "create", "POST", f"{CLUSTER}/fs_schedule"),
    ("cephfs", "update", "POST", f"{CLUSTER}/subvolume/a/b/c/command/authorize"),
    ("cephfs", "delete", "POST", f"{CLUSTER}/filesystem/a/command/remove"),
    ("nfs", "read", "GET", f"{CLUSTER}/nfs_export"),
    ("nfs", "create", "POST", f"{CLUSTER}/nfs_export"),
    ("nfs", "update", "PATCH", f"{CLUSTER}/nfs_export/a/1"),
    ("nfs", "delete", "DELETE", f"{CLUSTER}/nfs_export/a/1"),
    ("s3", "read", "GET", f"{CLUSTER}/bucket"),
    ("s3", "create", "POST", f"{CLUSTER}/s3_user"),
    ("s3", "update", "POST", f"{CLUSTER}/s3_user/a/command/add_key"),
    ("s3", "delete", "POST", f"{CLUSTER}/s3_user/a/command/remove_key"),
    ("s3_key", "update", "POST", f"{CLUSTER}/s3_key"),
    ("pg", "read", "GET", f"{CLUSTER}/pool/1/pg"),
    ("pg", "update", "POST", f"{CLUSTER}/pool/1/pg/1.0/command/scrub"),
    ("crush", "read", "GET", f"{CLUSTER}/crush_map"),
    ("crush", "create", "POST", f"{CLUSTER}/crush_rule"),
    ("crush", "update", "POST", f"{CLUSTER}/crush_map"),
    ("crush", "delete", "DELETE", f"{CLUSTER}/device_class/hdd"),
    ("config", "read", "GET", f"{CLUSTER}/config"),
    ("config", "create", "POST", f"{CLUSTER}/flag"),
    ("config", "update", "PATCH", f"{CLUSTER}/osd_config"),
    ("config", "delete", "DELETE", f"{CLUSTER}/config_option"),
    ("map", "read", "GET", f"{CLUSTER}/sync_object/osd_map"),
    ("command", "update", "POST", f"{CLUSTER}/cli"),
    ("command", "update", "POST", f"{CLUSTER}/async_command"),
    ("cephx", "read", "GET", f"{CLUSTER}/cephx_user"),
    ("cephx", "create", "POST", f"{CLUSTER}/cephx_user"),
    ("cephx", "update", "POST", f"{CLUSTER}/cephx_user/client.a/command/rotate"),
    ("cephx", "delete", "POST", f"{CLUSTER}/cephx_user/client.a/command/remove"),
    ("cephx_key", "update", "POST", f"{CLUSTER}/cephx_key"),
    ("orchestrator", "read", "GET", f"{CLUSTER}/daemon"),
    ("orchestrator", "read", "POST", f"{CLUSTER}/service_plan"),
    ("orchestrator", "create", "POST", f"{CLUSTER}/osd_removal"),
    ("orchestrator", "update", "POST", f"{CLUSTER}/daemon/osd.0/restart"),
    ("orchestrator", "delete", "POST", f"{CLUSTER}/disk/n1:sdb/zap"),
)
"""Scope and permission that each call needs, written down a second time."""

COMMANDS_OF = {"osd": ("scrub", "purge"), "host_reservation": ("release", "cancel")}
"""Of the resources whose commands need different permissions, one for each."""


def _patterns(patterns: list[Any]) -> Iterator[URLPattern]:
    for entry in patterns:
        if isinstance(entry, URLResolver):
            yield from _patterns(entry.url_patterns)
        else:
            yield entry


def _views() -> Iterator[tuple[Any, set[str]]]:
    """Every view that asks who calls, as a call of its URL would make it, with its methods."""
    for entry in _patterns(get_resolver().url_patterns):
        kind: Any = getattr(entry.callback, "cls", None)
        if kind is None or AllowAny in kind.permission_classes:
            continue
        view = kind(**getattr(entry.callback, "initkwargs", {}))
        view.kwargs = dict.fromkeys(entry.pattern.regex.groupindex, "1") | entry.default_args
        view.action_map = getattr(entry.callback, "actions", None) or {}
        names = view.action_map or [name for name in view.http_method_names if hasattr(view, name)]
        yield view, {name.upper() for name in names}


def test_every_route_belongs_to_exactly_one_scope() -> None:
    assert not FOR_EVERYBODY & scopes().keys()
    assert {view.resource for view, _ in _views()} == {*scopes(), *FOR_EVERYBODY}


def test_a_scope_has_the_permissions_that_some_call_of_it_needs() -> None:
    needed: dict[Scope, set[Permission]] = {}
    for view, methods in _views():
        scope = scopes().get(view.resource)
        # Asking graphite by POST reads, too.
        if scope is None or "calamari_web" in type(view).__module__:
            continue
        for method in methods - set(getattr(view, "superuser_methods", ())):
            action = view.action_map.get(method.lower(), "")
            for command in COMMANDS_OF.get(view.resource, ("",)) if action == "apply" else ("",):
                permissions = required_permissions(method, view.resource, action, command)
                needed.setdefault(scope, set()).update(permissions)
    assert needed == all_permissions()


def test_the_browser_has_a_name_for_each_scope_and_permission() -> None:
    for catalogue in (ROOT / "webapp/ui/src/i18n").glob("*/admin.json"):
        roles = json.loads(catalogue.read_text())["roles"]
        assert list(roles["scope"]) == list(Scope)
        assert list(roles["right"]) == list(Permission)


def test_every_permission_is_proved_by_a_call() -> None:
    proved = {(scope, permission) for scope, permission, _, _ in CALLS}
    assert proved == {
        (scope, permission)
        for scope, permissions in all_permissions().items()
        for permission in permissions
    }


@pytest.mark.parametrize(("scope", "permission", "method", "url"), CALLS)
def test_a_permission_opens_its_calls_and_all_others_together_do_not(
    scope: str, permission: str, method: str, url: str, db: None, cthulhu: FakeCthulhu
) -> None:
    only: Grants = {Scope(scope): frozenset({Permission(permission)})}
    others = {
        **all_permissions(),
        Scope(scope): all_permissions()[Scope(scope)] - {Permission(permission)},
    }

    def status(client: Client) -> int:
        return client.generic(method, url, b"{}", content_type="application/json").status_code

    assert status(client_of(make_role("only", only))) != 403
    assert status(client_of(make_role("others", others))) == 403


def test_what_creates_or_replaces_needs_both_permissions(db: None, cthulhu: FakeCthulhu) -> None:
    def status(*permissions: Permission) -> int:
        client = client_of(make_role("-".join(permissions), {Scope.CONFIG: frozenset(permissions)}))
        url = f"{CLUSTER}/config_option/osd:osd_max_backfills"
        return client.put(url, {"value": "2"}, content_type="application/json").status_code

    assert status(Permission.CREATE) == status(Permission.UPDATE) == 403
    assert not cthulhu.calls
    assert status(Permission.CREATE, Permission.UPDATE) == 202
    (call,) = cthulhu.calls
    assert (call.method, call.body) == ("PUT", {"value": "2"})


def test_the_set_up_of_a_recovery_plan_needs_the_scopes_of_what_it_creates(
    db: None, cthulhu: FakeCthulhu
) -> None:
    def status(*scopes: Scope) -> int:
        grants = dict.fromkeys(scopes, frozenset([Permission.READ, Permission.UPDATE]))
        client = client_of(make_role("-".join(scopes), grants))
        return client.post("/api/v2/recovery_plan/vms/set_up").status_code

    assert status(Scope.RBD) == status(Scope.RBD, Scope.CEPHX) == 403
    assert status(Scope.RBD, Scope.CEPHX, Scope.ORCHESTRATOR) != 403
