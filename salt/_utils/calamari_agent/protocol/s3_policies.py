"""Reads bucket policies, for the agent and the server. In doubt, a statement grants access."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Any

ANYBODY = "*"
_STRING_OR_COMMENT = re.compile(r'"(?:[^"\\]|\\.)*"?|(//[^\n]*|/\*.*?(?:\*/|\Z))', re.DOTALL)
_CHOSEN_BY_CLIENTS = ("aws:securetransport", "aws:referer", "aws:useragent", "s3:")
"""Conditions on these keys keep nobody out."""


class Statement:
    def __init__(self, given: Mapping[str, Any]) -> None:
        self.given = given
        self.denies = str(given.get("Effect")).lower() == "deny"
        self.condition = given.get("Condition") or {}
        self.principals = [ANYBODY] if "NotPrincipal" in given else _texts(given.get("Principal"))
        self.resources = _texts([given.get("Resource"), given.get("NotResource")])

    @property
    def selects_clients(self) -> bool:
        """Whether it has a condition such as a network."""
        tests = self.condition.values() if isinstance(self.condition, dict) else ()
        keys = (key for test in tests if isinstance(test, dict) for key in test)
        return not all(key.lower().startswith(_CHOSEN_BY_CLIENTS) for key in keys)

    def covers(self, other: Statement, principal: str) -> bool:
        """Whether it certainly applies to each request of `principal` that `other` applies to."""
        return self.condition in ({}, other.condition) and self.spans(other, principal)

    def spans(self, other: Statement, principal: str) -> bool:
        """Likewise, apart from conditions."""
        if not {ANYBODY, principal} & {*self.principals}:
            return False
        for name in ("NotPrincipal", "NotAction", "NotResource"):
            if name in self.given and self.given[name] != other.given.get(name):
                return False
        for name in ("Action", "Resource"):
            ours, theirs = (_texts(it.given.get(name, "*")) for it in (self, other))
            # A `?` of ours must not match a `*` of theirs
            patterns = [re.sub(r"[\[?]", r"[\g<0>]", each) for each in ours]
            if not all(any(fnmatchcase(each, it) for it in patterns) for each in theirs):
                return False
        return True


def without_comments(text: str) -> str:
    """The gateway accepts them. Lines and columns stay, for error messages."""
    return _STRING_OR_COMMENT.sub(lambda it: re.sub(".", " ", it[1]) if it[1] else it[0], text)


def statements_of(text: str | None) -> list[Statement] | None:
    """None if the text is not understood."""
    try:
        found = json.loads(without_comments(text))["Statement"] if text else []
        return [Statement(each) for each in (found if isinstance(found, list) else [found])]
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError):
        return None


def is_public(text: str | None, restricted: bool = False) -> bool | None:
    """Whether it allows anything to everybody; None if that depends on a condition.
    `restricted`: the gateway enforces RestrictPublicBuckets."""
    statements = statements_of(text)
    if statements is None:
        return None
    verdicts: list[bool | None] = []
    for each in statements:
        if each.denies or ANYBODY not in each.principals:
            continue
        if restricted and not each.condition and "NotPrincipal" not in each.given:
            return False
        denials = [it for it in statements if it.denies and it.spans(each, ANYBODY)]
        if not any(it.covers(each, ANYBODY) for it in denials):
            depends = restricted or any(it.selects_clients for it in (each, *denials))
            verdicts.append(None if depends else True)
    return any_of(verdicts)


def any_of(verdicts: Iterable[bool | None]) -> bool | None:
    """None stands for "not known"."""
    found = set(verdicts)
    return True in found or (None if None in found else False)


def _texts(value: Any) -> list[str]:
    if isinstance(value, (dict, list)):
        members = value.values() if isinstance(value, dict) else value
        return [text for each in members for text in _texts(each)]
    return [] if value is None else [str(value)]
