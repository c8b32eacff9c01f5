"""Fault 18: an fsid that nobody knows was an empty list, or a 500, where it was not a 404."""

from __future__ import annotations

from typing import Any

import pytest

from calamari_api.formats import CLUSTER
from calamari_rest.urls import urlpatterns
from tests.fixtures.stack import Calamari

from .urls import V1, V2

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

UNKNOWN = "00000000-0000-0000-0000-000000000000"
IDS = {
    "fsid": UNKNOWN,
    "request": UNKNOWN,
    "node": "-1",
    "rule": "0",
    "crush_type": "0",
    "pool": "1",
    "osd": "0",
    "mon": "a",
    "option": "mon_max_pg_per_osd",
    "fqdn": "node1.calamari.demo",
}
GETS = [f"/api/v2/{url}" for url in V2] + [f"/api/v1/{url}" for url in V1]
NEEDS_A_QUERY = ("/osd/safe_to_destroy", "/osd/ok_to_stop")


def answers_get(view: Any) -> bool:
    """Of a ViewSet, which is told its methods by its route, or of a plain view."""
    return "get" in view.actions if hasattr(view, "actions") else hasattr(view.cls, "get")


def paths_of_clusters() -> list[str]:
    """Every list below a cluster that a GET can ask for without any other id."""
    found = []
    for entry in urlpatterns:
        pattern = str(entry.pattern).removeprefix("^").removesuffix(r"\Z")
        head, below, rest = pattern.partition(f"/(?P<fsid>{CLUSTER})")
        if head == "cluster" and below and "(" not in rest and answers_get(entry.callback):
            found.append(rest)
    return [path for path in found if path not in NEEDS_A_QUERY]


def test_every_list_of_an_unknown_cluster_is_404(calamari: Calamari) -> None:
    paths = paths_of_clusters()
    assert {"/server", "/stats", "/pool/stats", "/osd", "/pg"} <= set(paths)
    for path in paths:
        # Some need to be told which OSDs are meant.
        reply = calamari.admin.get(f"cluster/{UNKNOWN}{path}?ids=0")
        assert reply.status_code == 404, (path, reply)


def test_everything_that_the_original_showed_of_a_cluster_is_404(calamari: Calamari) -> None:
    for url in GETS:
        if "{fsid}" in url:
            reply = calamari.admin.get(url.format_map(IDS))
            assert reply.status_code == 404, (url, reply)
            assert UNKNOWN in reply.json()["detail"], (url, reply)


def test_cli_of_an_unknown_cluster_is_404(calamari: Calamari) -> None:
    for path in ("cli", "async_command"):
        reply = calamari.admin.post(f"cluster/{UNKNOWN}/{path}", {"command": "status"})
        assert reply.status_code == 404, reply


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("POST", "pool", {"name": "x", "pg_num": 8}),
        ("PATCH", "pool/1", {"size": 2}),
        ("DELETE", "pool/1", None),
        ("PATCH", "osd/0", {"in": False}),
        ("POST", "osd/0/command/scrub", None),
        ("PATCH", "osd_config", {"noout": True}),
    ],
)
def test_changing_anything_of_it_is_404(
    calamari: Calamari, method: str, path: str, body: object
) -> None:
    reply = calamari.admin.request(method, f"cluster/{UNKNOWN}/{path}", body)
    assert reply.status_code == 404, reply
    assert UNKNOWN in reply.json()["detail"]


def test_forgetting_it_is_404(calamari: Calamari) -> None:
    assert calamari.admin.delete(f"cluster/{UNKNOWN}").status_code == 404
