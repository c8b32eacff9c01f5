"""A cluster's name works wherever its fsid does."""

from __future__ import annotations

import re
from urllib.parse import quote

import pytest

from calamari_api.catalogue import declarations
from calamari_api.fields import fields_of
from calamari_api.formats import CLUSTER
from tests.access.operations import operations
from tests.fixtures.web.two_clusters import MARK, OURS, THEIRS, call, get

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("web_in_process"),
]

NAME = "Büro 2.og"


def routes():
    """Each with the parameter that takes the cluster."""
    for operation in operations():
        for parameter, pattern in operation.patterns.items():
            assert parameter != "fsid" or pattern == CLUSTER, operation
            if pattern == CLUSTER and operation.method != "OPTIONS":
                yield operation, parameter


def name(two, ours, theirs):
    two.manager.cluster(OURS).view.name, two.manager.cluster(THEIRS).view.name = ours, theirs


def test_every_route_answers_to_the_name_as_to_the_fsid(two):
    """The condition keeps a change from being made."""
    name(two, NAME, MARK)
    for operation, parameter in routes():
        headers = {} if operation.method == "GET" else {"If-Match": '"other"'}
        by_fsid, by_name = (
            call(two.admin, operation.method, operation.url(**{parameter: given}), **headers)
            for given in (OURS, quote(NAME))
        )
        assert by_name.status_code == by_fsid.status_code, (str(operation), by_name.content)
        assert by_name.status_code != 404 or by_name.content == by_fsid.content, str(operation)


def test_every_route_refuses_an_ambiguous_name_with_the_candidates(two):
    name(two, "twin", "twin")
    assert len([*routes()]) > 300
    for operation, parameter in routes():
        reply = call(two.admin, operation.method, operation.url(**{parameter: "twin"}))
        assert reply.status_code == 409, (str(operation), reply.content)
        assert reply.json()["errors"] == {"candidates": sorted([OURS, THEIRS])}


def test_every_field_for_a_cluster_is_declared_to_take_its_name():
    fields = [
        field
        for resource in declarations().values()
        for operation in resource.operations.values()
        if operation.input and resource.is_global
        for field in fields_of(operation.input)
        if re.fullmatch("fsid|clusters?", field.name)
    ]
    assert fields
    assert [field for field in fields if not (field.item or field).names_cluster] == []


def test_bodies_and_filters_take_the_name_and_store_the_fsid(two):
    name(two, "prod", MARK)
    rule = {"name": "r", "scope": "osd", "measure": "fill", "threshold": 0.5, "fsid": "prod"}
    assert two.do("POST", "alert_rule", rule)["fsid"] == OURS
    assert [row["name"] for row in get(two.admin, "alert_rule?fsid=prod")] == ["r"]
    target = {"kind": "webhook", "enabled": False, "webhook_url": "http://127.0.0.1/never-called"}
    for resource, body in (("notification_target", target), ("role", {"grants": {}})):
        assert two.do("POST", resource, body | {"name": "a", "clusters": ["prod"]})["clusters"] == [
            OURS
        ]
        typo = call(two.admin, "POST", resource, body | {"name": "b", "clusters": ["prdo"]})
        assert (typo.status_code, [*typo.json()["errors"]]) == (400, ["clusters"])
    series = call(two.admin, "GET", "/metrics/prometheus?cluster=prod").content.decode()
    assert f'ceph_cluster_info{{cluster="{OURS}",name="prod"}} 1' in series
    assert THEIRS not in series


def test_a_limited_caller_learns_nothing_from_the_name_of_another_cluster(two, member):
    name(two, "twin", "twin")
    assert get(member, "cluster/twin")["id"] == OURS
    name(two, "own", MARK)
    theirs, nobodys = (call(member, "GET", f"cluster/{given}/osd") for given in (MARK, "lion"))
    assert theirs.content.replace(b"zebra", b"lion") == nobodys.content


def test_a_connection_cannot_take_the_name_of_another_cluster(two):
    two.fill()
    reply = call(two.admin, "PATCH", "connection/own-spec", {"name": "zebra-spec"})
    assert (reply.status_code, [*reply.json()["errors"]]) == (409, ["name"])
