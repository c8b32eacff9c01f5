"""Turns an uploaded file into text, and JSON or YAML into plain values."""

from __future__ import annotations

import base64
import json
import re
import zlib
from collections.abc import Iterator
from typing import Any, NamedTuple

import yaml

from calamari_api.resources.orphan_search import MAX_TEXT, ListFile

from ...base.yielding import Yielder
from ...errors import Invalid

MAX_DEPTH = 64
_JSON = re.compile(r'^[ \t]*(?:\{\s*["}]|\[\s*[{\]])', re.MULTILINE)
_YAML = re.compile(r"^(?:---[ \t]*$|(?:apiVersion|items|kind|volumes):|- [\w -]+:)", re.MULTILINE)
_COLOURS = re.compile(r"\x1b\[[0-9;]*[A-Za-z]")
_PROMPTS = re.compile(
    r"^(?:\[?[\w.-]{1,64}@[^\n#$]{1,200}[#$]|\$|PS [^\n>]{1,200}>)(?: .*)?$", re.MULTILINE
)
_PARSER = getattr(yaml, "CBaseLoader", yaml.BaseLoader)


class UnreadableList(Invalid):
    code, title = "list_unreadable", "The list cannot be read"

    @classmethod
    def of(cls, file: str, why: str) -> UnreadableList:
        return cls(f"{file}: {why}", field="files")


class Documents(NamedTuple):
    values: list[Any]
    is_whole: bool
    """Their format proves that the end is not cut off."""


def text_of(file: ListFile, most: int) -> str:
    """Return the text with plain line ends, and without a terminal's colours and prompts.

    Raises UnreadableList if it has over `most` bytes.
    """
    text = _decoded(_unpacked(file, most)) if isinstance(file.gzip, str) else str(file.content)
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    return _PROMPTS.sub("", _COLOURS.sub("", text).replace("\xa0", " "))


def _unpacked(file: ListFile, most: int) -> bytes:
    unpacker = zlib.decompressobj(zlib.MAX_WBITS | 16)
    try:
        data = unpacker.decompress(base64.b64decode(str(file.gzip)), most + 1)
    except (ValueError, zlib.error):
        raise UnreadableList.of(file.name, "It is not gzip in Base64") from None
    if len(data) > most:
        raise UnreadableList.of(file.name, f"The files may have {MAX_TEXT >> 20} MiB in all")
    if not unpacker.eof:
        raise UnreadableList.of(file.name, "Its gzip data is cut off")
    if data.startswith((b"PK\x03\x04", b"\x1f\x8b")):
        raise UnreadableList.of(file.name, "It is a spreadsheet or an archive. Save it as text")
    return data


def _decoded(data: bytes) -> str:
    """All that identifies a volume is ASCII, so other bytes of an unknown encoding do no harm."""
    return data.decode(json.detect_encoding(data), errors="replace")


def documents_in(file: str, text: str) -> Documents | None:
    """Return the JSON or YAML documents; None if there are none. Raises UnreadableList."""
    as_json, as_yaml = _JSON.search(text), _YAML.search(text)
    if as_json and not (as_yaml and as_yaml.start() < as_json.start()):
        return Documents([*_json_documents(file, text)], is_whole=True)
    if as_yaml is None:
        return None
    skipped = "\n" * text.count("\n", 0, as_yaml.start())
    values = _yaml_documents(file, skipped + text[as_yaml.start() :])
    # Most beginnings of YAML are valid, but kubectl ends a list with its kind
    last = values[-1] if values else None
    return Documents(values, isinstance(last, dict) and last.get("kind") == "List")


def _json_documents(file: str, text: str) -> Iterator[Any]:
    decoder, end = json.JSONDecoder(), 0
    while beginning := _JSON.search(text, end):
        try:
            document, end = decoder.raw_decode(text, text.index(beginning[0].lstrip(), end))
        except json.JSONDecodeError as error:
            why = f"Its JSON is cut off or damaged in line {error.lineno}: {error.msg}"
            raise UnreadableList.of(file, why) from None
        except (RecursionError, ValueError):
            raise UnreadableList.of(file, "Its JSON is not a platform's list") from None
        yield document


def _yaml_documents(file: str, text: str) -> list[Any]:
    """Build the values from the parser's events. `yaml.load` takes ten times as long, blocks all
    other greenlets meanwhile, and expands aliases. All scalars stay strings."""
    documents: list[Any] = []
    pause = Yielder()
    parents, items = list[list[Any]](), documents
    try:
        for event in yaml.parse(text, _PARSER):
            if type(event) is yaml.ScalarEvent:
                items.append(event.value)
                continue
            kind = type(event)
            if kind is yaml.MappingStartEvent or kind is yaml.SequenceStartEvent:
                if len(parents) > MAX_DEPTH:
                    raise UnreadableList.of(file, "Its YAML is nested too deeply")
                parents.append(items)
                items = []
            elif kind is yaml.MappingEndEvent:
                parents[-1].append(dict(zip(items[::2], items[1::2], strict=True)))
                pause()
                items = parents.pop()
            elif kind is yaml.SequenceEndEvent:
                parents[-1].append(items)
                items = parents.pop()
            elif kind is yaml.AliasEvent:
                items.append(None)
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        why = f"Its YAML is cut off or damaged in line {line}: {error.problem}"
        raise UnreadableList.of(file, why) from None
    except (yaml.YAMLError, TypeError):
        raise UnreadableList.of(file, "Its YAML is not a platform's list") from None
    return documents
