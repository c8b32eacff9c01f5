"""What the annotations of an Input accept, convert and refuse."""

from __future__ import annotations

from typing import Annotated

import pytest

from calamari_api import catalogue
from calamari_api.fields import field_of
from calamari_api.formats import Time, one_of
from calamari_api.inputs import (
    BLANK,
    EXACT,
    INTERNAL,
    SECRET,
    UNSET,
    Email,
    Input,
    InvalidInput,
    Unset,
    at_most,
    between,
    matching,
)
from calamari_api.validation import decoded, validated
from cthulhu.base import redaction


class Part(Input):
    weight: Annotated[float, between(0, 1)]


class Example(Input):
    name: Annotated[str, at_most(4), matching("[a-z]+")] | Unset = UNSET
    note: Annotated[str, BLANK, EXACT] | Unset | None = UNSET
    count: int = 1
    force: bool = False
    mode: Annotated[str, one_of("on", "off")] = "on"
    parts: Annotated[list[Part], at_most(2)] = []
    limits: dict[str, int | None] = {}
    until: Time | Unset = UNSET
    mail: Email | Unset = UNSET
    trusted: Annotated[bool, INTERNAL] = False

    def check(self) -> None:
        if self.force and self.mode == "off":
            raise InvalidInput.of("force", "It needs the mode on")


@pytest.mark.parametrize(
    ("name", "given", "taken"),
    [
        ("name", " ab ", "ab"),
        ("note", " a ", " a "),
        ("note", "", ""),
        ("note", None, None),
        ("note", 7, "7"),
        ("count", "3", 3),
        ("force", "True", True),
        ("force", 0, False),
        ("limits", {"a": None}, {"a": None}),
        ("until", "2030-01-01T02:00:00+02:00", "2030-01-01T00:00:00+00:00"),
        ("mail", "o'brien+ceph@example.org", "o'brien+ceph@example.org"),
    ],
)
def test_a_value_is_converted_as_the_original_api_did(name, given, taken):
    assert validated(Example, {name: given}, "POST") == {name: taken}
    assert getattr(decoded(Example, {name: given}), name) == taken


@pytest.mark.parametrize(
    ("body", "field"),
    [
        *(({"name": it}, "name") for it in ("", " ", "abcde", "A", None, True, ["a"])),
        *(({"note": it}, "note") for it in ("a\0", "\ud800")),
        *(({"count": it}, "count") for it in (-1, 2**63, 1.0, True, "x", "9" * 5000)),
        *(({"force": it}, "force") for it in ("maybe", 2, [], {})),
        *(({"mode": it}, "mode") for it in ("auto", ["on"], {})),
        *(({"parts": [{"weight": it}]}, "parts.0.weight") for it in (2, "nan", "inf", 10**400)),
        *(({"mail": it}, "mail") for it in ("a", "a@example.org\nBcc: b@example.org")),
        ({"parts": [{}]}, "parts.0.weight"),
        ({"parts": [{"weight": 1}] * 3}, "parts"),
        ({"limits": {"a": -1}}, "limits.a"),
        ({"until": "9999-12-31T23:00:00-05:00"}, "until"),
        ({"force": True, "mode": "off"}, "force"),
        ({"colour": "red"}, "colour"),
        ({"trusted": True}, "trusted"),
    ],
)
def test_a_bad_value_is_refused_with_the_path_of_its_field(body, field):
    with pytest.raises(InvalidInput) as refusal:
        validated(Example, body, "POST")
    assert [".".join(path) for path, _, _ in refusal.value.problems] == [field]


def test_only_cthulhu_takes_an_internal_field():
    assert decoded(Example, {"trusted": True}).trusted


def test_a_cluster_spec_keeps_the_white_space_of_its_strings():
    with pytest.raises(InvalidInput, match="pattern"):
        decoded(Example, {"name": " a"}, exact=True)


def test_a_field_that_is_declared_as_secret_is_hidden_whatever_its_name(monkeypatch):
    assert {"password", "webhook_url", "webhook_secret"} <= catalogue.secret_names()
    monkeypatch.setattr(redaction, "secret_names", lambda: {"pin"})
    assert redaction.redacted({"pin": "1234", "name": "a"}) == {
        "pin": redaction.HIDDEN,
        "name": "a",
    }


class Account(Input):
    name: str
    pin: Annotated[str, SECRET]


def test_a_secret_field_is_found_inside_a_list_of_objects():
    assert list(catalogue.secrets_of(field_of(list[Account]))) == ["pin"]
