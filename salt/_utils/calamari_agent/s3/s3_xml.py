"""S3's XML, to and from the JSON that `aws s3api` has for it."""

from __future__ import annotations

import errno
import re
from collections.abc import Mapping
from typing import Any
from xml.etree import ElementTree
from xml.sax.saxutils import escape

from ..protocol.problems import CommandError

_LIST_OF = {
    ("LifecycleConfiguration", "Rule"): "Rules",
    ("Rule", "Transition"): "Transitions",
    ("Rule", "NoncurrentVersionTransition"): "NoncurrentVersionTransitions",
    ("And", "Tag"): "Tags",
    ("AccessControlList", "Grant"): "Grants",
    ("Grant", "Permission"): "Permissions",
    ("CORSConfiguration", "CORSRule"): "CORSRules",
    ("CORSRule", "AllowedOrigin"): "AllowedOrigins",
    ("CORSRule", "AllowedMethod"): "AllowedMethods",
    ("CORSRule", "AllowedHeader"): "AllowedHeaders",
    ("CORSRule", "ExposeHeader"): "ExposeHeaders",
}
_LISTS = {plural: name for (_, name), plural in _LIST_OF.items()}
_NUMBERS = (
    "Days",
    "Years",
    "NoncurrentDays",
    "DaysAfterInitiation",
    "NewerNoncurrentVersions",
    "ObjectSizeGreaterThan",
    "ObjectSizeLessThan",
    "MaxAgeSeconds",
)
_CONTROL_CHARACTER = re.compile(rb"&#x[01][0-9a-fA-F];")
"""XML forbids most of them, but the gateway writes them where it repeats an object's key."""


def to_xml(root: str, document: Mapping[str, Any]) -> bytes:
    namespace = "http://s3.amazonaws.com/doc/2006-03-01/"
    return f'<{root} xmlns="{namespace}">{_text(document)}</{root}>'.encode()


def from_xml(data: bytes) -> dict[str, Any]:
    return dict(_value(_parsed(data)) or {})


def entries_of(data: bytes) -> tuple[dict[str, str], list[tuple[str, dict[str, str]]]]:
    """Return the fields of a listing, and the name and fields of each entry in their order."""

    def fields(element: ElementTree.Element) -> dict[str, str]:
        return {_name(child): child.text or "" for child in element if not len(child)}

    listing = _parsed(_CONTROL_CHARACTER.sub(b"", data))
    return fields(listing), [(_name(child), fields(child)) for child in listing if len(child)]


def _parsed(data: bytes) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(data)
    except ElementTree.ParseError as error:
        raise CommandError(errno.EIO, f"The gateway's reply is not valid XML: {error}") from None


def _text(value: Any) -> str:
    if not isinstance(value, Mapping):
        return str(value).lower() if isinstance(value, bool) else escape(str(value))
    members = [
        (_LISTS.get(name, name), each)
        for name, inner in value.items()
        for each in (inner if isinstance(inner, list) else [inner])
    ]
    return "".join(f"<{name}>{_text(each)}</{name}>" for name, each in members)


def _value(element: ElementTree.Element) -> Any:
    name, text = _name(element), element.text or ""
    if not len(element) and name != "Filter":
        if name == "ExpiredObjectDeleteMarker":
            return text == "true"
        return int(text) if name in _NUMBERS and text.isdigit() else text
    found: dict[str, Any] = {}
    for child in element:
        if plural := _LIST_OF.get((name, _name(child))):
            found.setdefault(plural, []).append(_value(child))
        else:
            found[_name(child)] = _value(child)
    return found


def _name(element: ElementTree.Element) -> str:
    return element.tag.rpartition("}")[2]
