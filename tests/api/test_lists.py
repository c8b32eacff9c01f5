"""The words that every list understands, on their way to cthulhu and back."""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

OSDS = f"/v1/cluster/{FSID}/osd"
JSON = {"content_type": "application/json"}


def asked(cthulhu: FakeCthulhu) -> list[tuple[str, str]]:
    return cthulhu.calls[-1].query


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", []),
        ("up=false", [("up__eq", "false")]),
        ("in=true&in=false", [("in__eq", "true"), ("in__eq", "false")]),
        ("reweight__lt=0.5", [("reweight__lt", "0.5")]),
        ("server__contains=a%26b", [("server__contains", "a&b")]),
        ("id__in=1,2", [("id__in", "1,2")]),
        ("uuid__in[]=a&uuid__in[]=b", [("uuid__in[]", "a"), ("uuid__in[]", "b")]),
        ("sort=-server,id&fields=id", [("sort", "-server,id"), ("fields", "id")]),
        ("pool=3&pools=4", [("pool", "3"), ("pools__eq", "4")]),
        ("pools.x=1", [("pools.x__eq", "1")]),
        ("format=json&_=123&__x=1&nosuch=1&up[]=1&a__b=1", []),
        ("x" * 300 + "__gt=1", []),
    ],
)
def test_filters_reach_cthulhu_and_junk_does_not(
    admin: Client, cthulhu: FakeCthulhu, query: str, expected: list[tuple[str, str]]
) -> None:
    assert admin.get(f"{CLUSTER}/osd?{query}").status_code == 200
    assert asked(cthulhu) == expected


@pytest.mark.parametrize(
    ("query", "field", "words"),
    [
        ("nosuch__gt=1", "nosuch__gt", "There is no field nosuch"),
        ("up__near=1", "up__near", "There is no operator near"),
        ("id__gt[]=1", "id__gt[]", "Only __in takes []"),
        ("sort=nosuch", "sort", "There is no field nosuch"),
        ("sort=id,-nosuch", "sort", "There is no field -nosuch"),
        ("fields=id,,up", "fields", "There is no field "),
        ("limit=0", "limit", ""),
        ("limit=many", "limit", ""),
        ("page=0", "page", ""),
        ("page_size=x", "page_size", ""),
        ("cursor=" + "x" * 5000, "cursor", ""),
    ],
)
def test_what_makes_no_sense_is_400_with_the_parameter(
    admin: Client, cthulhu: FakeCthulhu, query: str, field: str, words: str
) -> None:
    reply = admin.get(f"{CLUSTER}/osd?{query}")
    assert (reply.status_code, reply.json()["field"]) == (400, field)
    assert words in reply.json()["errors"][field][0]
    assert not cthulhu.calls


def test_a_list_becomes_pages_when_asked_to(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, {"count": 250, "results": [{"id": 1}]}, headers={"ETag": '"p"'})
    reply = admin.get(f"{CLUSTER}/osd?page=2&page_size=100&up=true")
    base = f"http://testserver{CLUSTER}/osd?page_size=100&up=true&page="
    assert reply.json() == {
        "count": 250,
        "next": f"{base}3",
        "previous": f"{base}1",
        "results": [{"id": 1}],
    }
    assert set(asked(cthulhu)) == {("up__eq", "true"), ("page", "2"), ("page_size", "100")}
    assert reply["ETag"] == '"p"'


def test_a_page_that_has_not_changed_is_304(admin: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", OSDS, {"count": 1, "results": []}, headers={"ETag": '"p"'})
    reply = admin.get(f"{CLUSTER}/osd?limit=5", headers={"If-None-Match": '"p"'})
    assert (reply.status_code, reply.content) == (304, b"")


def test_a_cursor_becomes_a_link(admin: Client, cthulhu: FakeCthulhu) -> None:
    page = {"count": 250, "results": [], "next": "aft+er", "previous": None}
    cthulhu.script("GET", OSDS, page)
    reply = admin.get(f"{CLUSTER}/osd?limit=7&cursor=here&sort=id").json()
    link = f"http://testserver{CLUSTER}/osd?limit=7&sort=id&cursor=aft%2Ber"
    assert reply == {"count": 250, "next": link, "previous": None, "results": []}
    assert set(asked(cthulhu)) == {("limit", "7"), ("cursor", "here"), ("sort", "id")}


def test_events_take_cursors_instead_of_their_pages(admin: Client, cthulhu: FakeCthulhu) -> None:
    page = {"count": 2, "results": [], "next": None, "previous": "p"}
    cthulhu.script("GET", "/v1/event", page)
    reply = admin.get("/api/v2/event?limit=1&severity=ERROR&message__contains=a").json()
    assert reply["previous"].endswith("cursor=p")
    assert set(asked(cthulhu)) == {
        ("severity", "ERROR"),
        ("limit", "1"),
        ("message__contains", "a"),
    }


# Bulk


def test_several_objects_are_changed_in_one_call(operator: Client, cthulhu: FakeCthulhu) -> None:
    body = [{"id": 0, "in": False}, {"id": "1", "reweight": 0.5}]
    reply = operator.patch(f"{CLUSTER}/osd", body, **JSON, headers={"Idempotency-Key": "k"})
    assert reply.status_code == 202
    assert reply.json()["accepted"] == 2
    call = cthulhu.calls[-1]
    assert (call.method, call.path) == ("POST", f"{OSDS}/bulk")
    assert call.body == {
        "verb": "PATCH",
        "objects": [{"id": 0, "in": False}, {"id": 1, "reweight": 0.5}],
    }
    assert call.headers["Idempotency-Key"] == "k"


def test_an_id_is_told_as_it_was_given(operator: Client, cthulhu: FakeCthulhu) -> None:
    reply = operator.delete(f"{CLUSTER}/crush_node", [{"id": -3}, {"id": "-4"}], **JSON)
    assert [row["id"] for row in reply.json()["results"]] == [-3, "-4"]


def test_several_objects_are_deleted_in_one_call(operator: Client, cthulhu: FakeCthulhu) -> None:
    reply = operator.delete(f"{CLUSTER}/pool", [{"id": 3}], **JSON)
    assert reply.status_code == 202
    assert cthulhu.calls[-1].body == {"verb": "DELETE", "objects": [{"id": 3}]}


@pytest.mark.parametrize(
    ("body", "errors"),
    [
        ({"id": 1, "in": True}, None),
        ([{"in": True}], {"0.id": ["Required during PATCH"]}),
        ([{"id": 1, "in": True}, {"id": "1"}], {"1.id": ["Duplicate of object 0"]}),
        (
            [{"id": 1, "in": 7}, {"id": 2, "size": 3}],
            {"0.in": ["Must be a valid boolean."], "1.size": ["Not allowed during PATCH"]},
        ),
        ([{"id": -1}], {"0.id": ["Ensure this value is greater than or equal to 0."]}),
        ([{"id": True}, {"id": None}, {"id": []}], None),
        ([1, "x", None, []], None),
        ([{"id": number} for number in range(1001)], None),
    ],
)
def test_a_malformed_bulk_change_is_refused_as_a_whole(
    operator: Client, cthulhu: FakeCthulhu, body: Any, errors: dict[str, list[str]] | None
) -> None:
    reply = operator.patch(f"{CLUSTER}/osd", body, **JSON)
    assert (reply.status_code, reply.json()["code"]) == (400, "invalid")
    if errors is not None:
        assert reply.json()["errors"] == errors
    assert not cthulhu.calls


def test_a_bulk_delete_takes_nothing_but_ids(operator: Client, cthulhu: FakeCthulhu) -> None:
    reply = operator.delete(f"{CLUSTER}/pool", [{"id": 3, "name": "x"}], **JSON)
    assert reply.json()["errors"] == {"0.name": ["Not allowed during DELETE"]}
    assert not cthulhu.calls


def test_readers_change_nothing_in_bulk_either(reader: Client, cthulhu: FakeCthulhu) -> None:
    assert reader.patch(f"{CLUSTER}/osd", [{"id": 1, "in": True}], **JSON).status_code == 403
    assert reader.delete(f"{CLUSTER}/pool", [{"id": 1}], **JSON).status_code == 403
    assert not cthulhu.calls


def test_the_schema_has_the_words_of_lists_and_the_bulk_calls(admin: Client) -> None:
    document = admin.get("/api/v2/schema").json()
    osd = document["paths"]["/api/v2/cluster/{fsid}/osd"]
    names = {parameter["name"] for parameter in osd["get"]["parameters"]}
    assert {"limit", "cursor", "page", "page_size", "sort", "fields", "up", "pool"} <= names
    schema = osd["get"]["responses"]["200"]["content"]["application/json"]["schema"]
    assert [branch.get("$ref", branch.get("type")) for branch in schema["oneOf"]] == [
        "array",
        "#/components/schemas/OsdPage",
    ]
    assert set(osd["patch"]["responses"]) == {"202", "412", "default"}
    assert osd["patch"]["requestBody"]
    pool = document["paths"]["/api/v2/cluster/{fsid}/pool"]
    assert pool["delete"]["requestBody"]["content"]["application/json"]["schema"]["items"]
