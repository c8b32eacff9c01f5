"""Reads the output of Rook's create-external-cluster-resources.py, as shell commands or as JSON.

An export also has the keys of the CSI drivers, and can have those of an S3 administrator and of
client.admin. Only the key of Rook's health checker is read, and no error quotes the text.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from calamari_api.clusters import is_fsid
from calamari_api.resources.connection import USER_PATTERN, is_rook_export

from ..errors import Invalid

_VARIABLES = {
    "mon_host": "ROOK_EXTERNAL_CEPH_MON_DATA",
    "fsid": "ROOK_EXTERNAL_FSID",
    "user": "ROOK_EXTERNAL_USERNAME",
    "key": "ROOK_EXTERNAL_USER_SECRET",
}
_RESOURCE_MEMBERS = {
    "mon_host": ("rook-ceph-mon-endpoints", "data"),
    "fsid": ("rook-ceph-mon", "fsid"),
    "user": ("rook-ceph-operator-creds", "userID"),
    "key": ("rook-ceph-operator-creds", "userKey"),
}
_EXPORT_COMMAND = re.compile(r"(?:#[ \t]*)?export[ \t]+(?=[A-Z_]+=)")
_COMMENT = re.compile(r"(^[ \t]*[#;]|[ \t]#).*", re.MULTILINE)
_SHELL_VALUE = r"""["'“‘]([^"'”’\n]*)|([^\s;]*)"""  # noqa: RUF001
_START_OF_JSON = re.compile(r'(\[\s*)?\{\s*"')


@dataclass(frozen=True)
class RookExport:
    """The parts of an export that a connection uses. A part that it lacks is empty."""

    mon_host: str = ""
    fsid: str = ""
    user: str = ""
    key: str = field(default="", repr=False)


def rook_export_in(text: str, field_name: str) -> RookExport | None:
    """Read an export, or return None if the text is something else. Raises Invalid."""
    # An input of one line drops the line breaks of pasted text
    lines = _EXPORT_COMMAND.sub(r"\n\g<0>", "\n".join(text.splitlines()))
    lines = _COMMENT.sub("", lines)
    if not is_rook_export(lines):
        return None
    parts: dict[str, str] = {}
    for part, value in list(_shell_parts(lines)) or _json_parts(lines, field_name):
        if parts.setdefault(part, value) != value:
            message = (
                f"Rook's export has several values for {_name_in_export(part)}: paste one export"
            )
            raise Invalid(message, field=field_name)
    export = RookExport(**parts)
    if export.fsid and not is_fsid(export.fsid):
        raise unusable_part("fsid", field_name)
    if export.user and not re.fullmatch(USER_PATTERN, export.user):
        raise unusable_part("user", field_name)
    return export


def unusable_part(part: str, field_name: str) -> Invalid:
    """Return the error for a member of RookExport that is missing or damaged."""
    return Invalid(
        f"Rook's export has no valid {_name_in_export(part)}: paste the whole output of "
        "create-external-cluster-resources.py",
        field=field_name,
    )


def _name_in_export(part: str) -> str:
    resource, member = _RESOURCE_MEMBERS[part]
    return f"{_VARIABLES[part]} (in JSON, {member} of {resource})"


def _shell_parts(text: str) -> Iterator[tuple[str, str]]:
    for part, variable in _VARIABLES.items():
        for quoted, bare in re.findall(rf"\b{variable}=(?:{_SHELL_VALUE})", text):
            yield part, quoted.strip() or bare


def _json_parts(text: str, field_name: str) -> Iterator[tuple[str, str]]:
    for resource in _json_resources(text, field_name):
        if not isinstance(resource, dict) or not isinstance(resource.get("data"), dict):
            continue
        for part, (name, member) in _RESOURCE_MEMBERS.items():
            value = resource["data"].get(member)
            if resource.get("name") == name and isinstance(value, str):
                yield part, value.strip()


def _json_resources(text: str, field_name: str) -> Iterator[object]:
    """Yield the resources, and skip the prompts and warnings that surround them in a terminal."""
    # A terminal can break the one long line at any place
    text = text.replace("\n", "")
    position = 0
    while start := _START_OF_JSON.search(text, position):
        try:
            document, position = json.JSONDecoder().raw_decode(text, start.start())
        except (ValueError, RecursionError):
            message = "Rook's export is not valid JSON: it may be cut off"
            raise Invalid(message, field=field_name) from None
        yield from document if isinstance(document, list) else [document]
