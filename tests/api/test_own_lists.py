"""Users, API tokens and the audit trail take the words that every list takes."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.test import Client
from django.utils import timezone

from calamari_rest.models import ApiToken, AuditRecord
from calamari_rest.roles import Role
from tests.fixtures.web.in_process import make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

USERS, TOKENS, AUDIT = "/api/v2/user", "/api/v2/auth/token", "/api/v2/audit"


@pytest.fixture
def people(admin: Client) -> Client:
    for name in ("ada", "bob", "cyd"):
        user = make_user(name, Role.READONLY if name == "bob" else Role.READ_WRITE)
        User.objects.filter(pk=user.pk).update(email=f"{name}@example.com", is_active=name != "cyd")
    return admin


def names(reply: Any) -> list[str]:
    assert reply.status_code == 200, reply.content
    rows = reply.json()
    return [row["username"] for row in (rows["results"] if isinstance(rows, dict) else rows)]


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", ["user-superuser", "ada", "bob", "cyd"]),
        ("sort=-username", ["user-superuser", "cyd", "bob", "ada"]),
        ("active=false", ["cyd"]),
        ("role=readonly", ["bob"]),
        ("role__in=readonly,superuser&sort=username", ["bob", "user-superuser"]),
        ("email__contains=ADA", ["ada"]),
        ("username__startswith=b", ["bob"]),
        ("limit=2", ["user-superuser", "ada"]),
        ("page=2&page_size=3", ["cyd"]),
        ("format=json&_=12", ["user-superuser", "ada", "bob", "cyd"]),
    ],
)
def test_users_are_filtered_sorted_and_paged(
    people: Client, query: str, expected: list[str]
) -> None:
    assert names(people.get(f"{USERS}?{query}")) == expected


def test_fields_of_users_can_be_chosen(people: Client) -> None:
    rows = people.get(f"{USERS}?fields=username,active&username=cyd").json()
    assert rows == [{"username": "cyd", "active": False}]


def followed(client: Client, url: str) -> list[dict[str, Any]]:
    """All rows, by the links to the next pages; the way back must be the same."""
    pages, link = [], url
    while link:
        page = client.get(link).json()
        pages.append(page["results"])
        last, link = page, page["next"]
    for results in reversed(pages[:-1]):
        last = client.get(last["previous"]).json()
        assert last["results"] == results
    assert last["previous"] is None
    return [row for page in pages for row in page]


@pytest.mark.parametrize("query", ["limit=1", "limit=2&sort=-role,username", "page=1&page_size=2"])
def test_links_lead_through_the_users_and_back(people: Client, query: str) -> None:
    rows = followed(people, f"{USERS}?{query}")
    assert sorted(row["username"] for row in rows) == ["ada", "bob", "cyd", "user-superuser"]


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("sort=password", "sort"),
        ("fields=password", "fields"),
        ("id=ten", "id"),
        ("active=perhaps", "active"),
        ("nosuch__gt=1", "nosuch__gt"),
        ("role__near=x", "role__near"),
        ("limit=0", "limit"),
        ("limit=1&page=1", "page"),
        ("cursor=x", "cursor"),
        ("page=9", "page"),
    ],
)
@pytest.mark.parametrize("url", [USERS, TOKENS, AUDIT])
def test_what_makes_no_sense_is_400_with_the_parameter(
    people: Client, url: str, query: str, field: str
) -> None:
    if url != USERS:
        query = query.replace("active=", "id__lt=" if url == AUDIT else "read_only=")
        query = query.replace("id=ten", "status=ten" if url == AUDIT else "read_only=ten")
        query = query.replace("role__", "user__")
        field = query.partition("=")[0] if "&" not in query else field
    reply = people.get(f"{url}?{query}")
    assert reply.status_code == 400, reply.content
    assert reply.json()["field"] == field


def test_tokens_are_filtered_sorted_and_paged(people: Client) -> None:
    ada = User.objects.get(username="ada")
    for number, name in enumerate(("two", "one", "three")):
        owner = ada if name == "three" else User.objects.get(username="user-superuser")
        ApiToken.issue(owner, name, name == "one", timedelta(hours=number + 1))

    def found(query: str) -> list[str]:
        reply = people.get(f"{TOKENS}?{query}")
        assert reply.status_code == 200, reply.content
        rows = reply.json()
        return [row["name"] for row in (rows["results"] if isinstance(rows, dict) else rows)]

    assert found("") == ["two", "one"]
    assert found("user=all") == ["two", "one", "three"]
    assert found("user=all&sort=-name") == ["two", "three", "one"]
    assert found("user=all&user__eq=ada") == ["three"]
    assert found("read_only=true") == ["one"]
    assert found("last_used=null&limit=1") == ["two"]
    rows = followed(people, f"{TOKENS}?user=all&limit=1")
    assert [row["name"] for row in rows] == ["two", "one", "three"]
    assert rows[0]["created"].endswith("Z")
    assert found(f"user=all&created__gt={rows[1]['created']}") == ["three"]


@pytest.fixture
def trail(admin: Client) -> Client:
    AuditRecord.objects.all().delete()
    start = timezone.now()
    for number in range(9):
        AuditRecord.objects.create(
            when=start + timedelta(seconds=number),
            user="ada" if number % 2 else "bob",
            method="POST",
            path=f"/pool/{number}",
            status=None if number == 8 else 200 + number % 3,
            duration=number / 2,
        )
    return admin


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", [8, 7, 6, 5, 4, 3, 2, 1, 0]),
        ("page_size=2", [8, 7]),
        ("limit=3", [8, 7, 6]),
        ("sort=when&limit=2", [0, 1]),
        ("sort=-status,id", [2, 5, 1, 4, 7, 0, 3, 6, 8]),
        ("sort=user,-id&page=1&page_size=5", [7, 5, 3, 1, 8]),
        ("status__gte=201&sort=id", [1, 2, 4, 5, 7]),
        ("duration__lt=1.5", [2, 1, 0]),
        ("path__startswith=/pool/3", [3]),
        ("user=ada&user__ne=bob&limit=2", [7, 5]),
        ("status=unknown", [8]),
    ],
)
def test_the_audit_trail_is_filtered_sorted_and_paged(
    trail: Client, query: str, expected: list[int]
) -> None:
    reply = trail.get(f"{AUDIT}?{query}")
    assert reply.status_code == 200, reply.content
    assert [int(row["path"].rpartition("/")[2]) for row in reply.json()["results"]] == expected


@pytest.mark.parametrize("sort", ["", "&sort=-status", "&sort=user,-duration", "&sort=when"])
def test_links_lead_through_the_trail_and_back(trail: Client, sort: str) -> None:
    whole = trail.get(f"{AUDIT}?page_size=100{sort}").json()["results"]
    assert followed(trail, f"{AUDIT}?limit=2{sort}") == whole
    assert len(whole) == 9


def test_fields_of_the_trail_can_be_chosen(trail: Client) -> None:
    rows = trail.get(f"{AUDIT}?limit=1&fields=path,outcome").json()["results"]
    assert rows == [{"path": "/pool/8", "outcome": None}]
