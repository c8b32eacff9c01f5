"""Whether the functions of today take every call that those of a release took."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import EnumType
from inspect import Parameter, Signature, signature
from pkgutil import resolve_name
from typing import Any

from .python_names import line_of

_ANY_NUMBER = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)
_BY_PLACE = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)


def lost_functions(then: Iterable[str], now: Iterable[str]) -> Iterator[str]:
    """Both are lines such as `ceph.pg_query(fsid, pgid, osd_id)`, or bare names."""
    known = {line.partition("(")[0]: line for line in now}
    for line in then:
        name, bracket, _ = line.partition("(")
        if name not in known:
            yield f"{line} is gone"
        elif bracket and not ("(" in known[name] and _takes(_parsed(known[name]), _parsed(line))):
            yield f"{line} is now {known[name]}"


def lost_imports(then: list[str]) -> Iterator[str]:
    """Whatever the manual says today, each name is looked for where it was."""
    now = []
    for line in then:
        name = line.partition("(")[0]
        try:
            # The constructor of an enumeration is Python's, and differs between its versions
            is_enumeration = isinstance(resolve_name(name), EnumType)
            now.append(line if is_enumeration else line_of(name))
        except (ImportError, AttributeError):
            continue
    return lost_functions(then, now)


def _parsed(line: str) -> Signature:
    made: dict[str, Any] = {}
    exec(f"def function({line.partition('(')[2]}: ...", made)
    return signature(made["function"])


def _takes(now: Signature, then: Signature) -> bool:
    """Whether each call that fitted fits, with its arguments by place or by name."""
    known, old = now.parameters.values(), then.parameters.values()
    kinds = {each.kind for each in known}
    places = [each.name for each in old if each.kind in _BY_PLACE]
    names = {each.name for each in old if each.kind is Parameter.KEYWORD_ONLY}
    return (
        [each.name for each in known if each.kind in _BY_PLACE][: len(places)] == places
        and (Parameter.VAR_KEYWORD in kinds or names <= now.parameters.keys())
        and all(each.kind in kinds for each in old if each.kind in _ANY_NUMBER)
        and _needed(known) <= _needed(old)
    )


def _needed(parameters: Iterable[Parameter]) -> set[str]:
    return {p.name for p in parameters if p.default is p.empty and p.kind not in _ANY_NUMBER}
