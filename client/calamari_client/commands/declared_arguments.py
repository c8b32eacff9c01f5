"""Derives an argument's type and help from the declaration of its field."""

from __future__ import annotations

import argparse
import re
from dataclasses import replace
from functools import partial
from typing import Any

from ..operations import Entry
from . import arguments as given
from .arguments import Argument, Parse

FORMS: dict[str, tuple[str, Parse, str]] = {
    "bytes": ("SIZE", given.size, "Write it like 10G"),
    "seconds": ("DURATION", given.duration, "Write it like 90s, 15m, 6h or 1d"),
    "time": ("TIME", given.future, "Write it like 2030-01-31T02:00Z, or 02:00 for the next in UTC"),
    "past": ("TIME", given.past, "Write it like 2030-01-31T02:00Z, or 2h for two hours ago"),
    "integer": ("N", given.number, ""),
    "number": ("NUMBER", given.fraction, ""),
    "boolean": ("on|off", given.on_or_off, ""),
    "string": ("", given.text, ""),
    "document": ("FILE", given.document, "Give a file, or - for standard input"),
}
"""By unit or kind: what the help calls the value, its parser, and a hint."""
NAMES = {
    **dict.fromkeys(("pool", "data_pool", "metadata_pool", "cache_pool"), "pool"),
    **{"filesystem": "filesystem", "subvolume": "subvolume", "image": "rbd_image", "host": "host"},
    **{"owner": "s3_user", "role": "role", "crush_rule": "crush_rule", "osd": "osd"},
}
"""For completion: the resource whose object a field names."""
NULL = object()
"""A value that is sent as null, because None is an argument that was not given."""


def completed(argument: Argument, field: Entry, reads: bool) -> Argument:
    """With all that it leaves out."""
    is_option, more = argument.word.startswith("-"), dict(argument.more)
    name = argument.fields[0].removesuffix("__eq") if argument.fields else ""
    if reads and field.get("unit") == "time":
        field = {**field, "unit": "past"}
    if name == "start":  # of a schedule
        field = {**field, "unit": "time"}
    if not argument.fields:
        field = {"blank": True}
    if name == "pool":  # where the API has its number, `Command` looks that up
        field = {**field, "kind": "string"}
    several = "nargs" in more or more.get("action") == "append"
    metavar, parse, hint = _form(field["item"] if several and "item" in field else field)
    if field.get("nullable") and not field.get("blank") and field["kind"] != "document":
        parse = partial(_or_null, _null_of(field), parse)
    if is_option and field.get("required"):
        more.setdefault("required", True)
    if is_option and field.get("kind") == "boolean" and not (argument.parse or "action" in more):
        one_way = reads or field.get("off_by_default")
        more |= {"action": "store_true" if one_way else argparse.BooleanOptionalAction}
    elif is_option and metavar == "KEY=VALUE":
        more.setdefault("action", "append")
    if argument.parse and argument.help:
        metavar, hint = "", ""
    help = (argument.help or field.get("help", "")).rstrip(".")
    if field.get("nullable") and not argument.help:
        word = _null_of(field) or "''"
        help, count = re.subn(r"\bnull\b", word, help)
        hint = hint if count else f"{hint}. Give {word} to unset it".lstrip(". ")
    help = ". ".join(filter(None, (help, hint)))
    if more.get("action", "append") != "append":
        return replace(argument, help=help, more={"default": None, **more})
    offers = field.get("choices") or NAMES.get(name, ())
    shown = metavar or argument.word.split()[-1].lstrip("-").upper().replace("-", "_")
    more = {"metavar": shown if is_option else argument.word, "offers": offers, **more}
    return replace(argument, help=help, parse=argument.parse or parse, more=more)


def _form(field: Entry) -> tuple[str, Parse, str]:
    kind = field.get("kind", "string")
    inner = [field["item"]] if "item" in field else [*field.get("fields", {}).values()]
    forms = [_form(each)[0] for each in inner]
    if (kind not in FORMS and not inner) or {"JSON", "KEY=VALUE", "FILE"} & {*forms}:
        return "JSON", given.json_value, ""
    if kind == "list":
        return "A,B", partial(_values, field), "Separate the values with commas"
    if inner:
        keys = field.get("fields") and f"The keys are {', '.join(field['fields'])}"
        return "KEY=VALUE", partial(pair, field), keys or "Repeat it for several keys"
    metavar, parse, hint = FORMS[field.get("unit", kind)]
    if choices := field.get("choices"):
        is_told = all(each in field.get("help", "") for each in choices)
        hint = "" if is_told else f"The choices are {', '.join(choices)}"
    if field.get("blank"):
        parse = given.text_or_empty
    return metavar, parse, hint


def _null_of(field: Entry) -> str:
    """What is typed for null. The only lists that may be null limit access to some clusters."""
    return {"string": "", "list": "all"}.get(field["kind"], "none")


def _or_null(word: str, parse: Parse, text: str) -> Any:
    return NULL if text == word else parse(text)


def _values(field: Entry, text: str) -> Any:
    return [*map(_form(field["item"])[1], text.split(","))] if text else []


def pair(field: Entry, text: str) -> tuple[str, Any]:
    """`KEY=` removes a key where the API allows null."""
    key, equals, value = given.text(text).partition("=")
    if not equals:
        raise argparse.ArgumentTypeError("write KEY=VALUE")
    inner = field.get("item") or field["fields"].get(key, {})
    return key, None if inner.get("nullable") and not value else _form(inner)[1](value)
