"""Specifications in YAML and JSON, as people save them."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import yaml

from ...base.nesting import MAX_DEPTH, TOO_DEEP, is_too_deep
from .errors import SpecInvalid
from .hosts import HostSpec
from .record import named
from .service import ServiceSpec

AnySpec = HostSpec | ServiceSpec
MAX_LENGTH = 256 * 1024
"""Characters: reading more would keep everybody else waiting. 500 hosts need a tenth of it."""
MAX_NODES = 100_000
"""Values in a document, counted again wherever a YAML alias repeats them."""
_NOT_A_NUMBER = re.compile(r"0\d+|[\d_]+(:\d+)+(\.\d*)?")
"""YAML 1.1 reads the mode `0660` as 432, and the range `10:40` as 640."""
_NEEDS_QUOTES = re.compile(r":\s+([*\[%@]|\S*:(\s|[,}]|$))")
"""A value such as `*`, `[ab]*` or `1T:`."""


def read_specs(text: str | bytes) -> list[AnySpec]:
    """All specifications of a file: one or several documents, each one or a list of them.

    It also reads the output of `ceph orch ls --export` and `ceph orch host ls`. Each spec is
    validated. Raises SpecInvalid, with the line.
    """
    return [spec for spec, _ in read_with_fields(text)]


def read_with_fields(
    text: str | bytes, check: Callable[[list[Any]], None] = lambda _: None
) -> list[tuple[AnySpec, set[str]]]:
    """As `read_specs`, each with the names of the fields that the file gives. `check` sees all
    entries of the file before the first is read."""
    entries = [each for found in _documents(text_of(text)) for each in _entries(*found)]
    check([data for _, data in entries])
    return [(_spec(node, data), set(named(data))) for node, data in entries]


def read_entries(text: str) -> list[Any]:
    """The entries of a file, whatever they say. Raises SpecInvalid."""
    return [data for found in _documents(text_of(text)) for _, data in _entries(*found)]


def read_document(text: str | bytes) -> Any:
    """The one document of a file, whatever it says. Raises SpecInvalid."""
    found = [document for _, document in _documents(text_of(text)) if document is not None]
    if len(found) != 1:
        raise _unreadable(f"The text has {len(found)} documents", "Give one")
    return found[0]


def text_of(text: str | bytes) -> str:
    """The text of a file in any Unicode encoding. Raises SpecInvalid."""
    if isinstance(text, bytes):
        text = _decoded(text)
    if len(text) > MAX_LENGTH:
        raise _unreadable(f"The text has more than {MAX_LENGTH} characters", "Split it")
    text = text.removeprefix("\ufeff")
    if text.lstrip().startswith(("{", "[")):
        # JSON may be indented with tabs, YAML may not; and JSON has no other use for them
        text = text.replace("\t", " ")
    return text


def write_specs(specs: Iterable[AnySpec], *, as_json: bool = False) -> str:
    """What `read_specs` reads and `ceph orch apply -i` does: YAML documents, or a list in JSON."""
    documents = [_written(spec) for spec in specs]
    if as_json:
        return json.dumps(documents, indent=2, ensure_ascii=False) + "\n"
    return yaml.safe_dump_all(documents, sort_keys=False, allow_unicode=True)


def spec_from_json(data: Any) -> AnySpec:
    """Read the spec of a host (`service_type: host`) or a service. Raises SpecInvalid."""
    members = named(data)
    kind = str(members.get("service_type") or "").lower()
    if kind == HostSpec.service_type or (not kind and "hostname" in members):
        host = HostSpec.from_json({**members, "service_type": HostSpec.service_type})
        host.validate()
        return host
    return ServiceSpec.from_json(members)


def _written(spec: AnySpec) -> dict[str, Any]:
    if isinstance(spec, ServiceSpec):
        return spec.to_json()
    host = {name: value for name, value in spec.to_json().items() if value}
    return {"service_type": spec.service_type, **host}


def _decoded(data: bytes) -> str:
    encoding = json.detect_encoding(data)
    try:
        return data.decode(encoding)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise _unreadable(f"Line {line} is not {encoding}", "Save the file as UTF-8") from None


def _documents(text: str) -> Iterator[tuple[yaml.Node, Any]]:
    """Each document with the tree that knows its lines."""
    loader = yaml.CSafeLoader(text)
    try:
        _check_depth(text)
        while loader.check_node() and (node := loader.get_node()):
            _check_tree(node)
            document = loader.construct_document(node)
            if is_too_deep(document):  # aliases add to the depth of the text
                raise _unreadable(TOO_DEEP)
            yield node, document
    except yaml.MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        number = mark.line if mark else 0
        line = [*text.splitlines(), ""][number]
        if re.match(r"\s*\t", line):
            raise _unreadable(f"Line {number + 1}: a tab", "YAML is indented with spaces") from None
        cure = "Put the value in quotes if it is a text" if _NEEDS_QUOTES.search(line) else ""
        raise _unreadable(f"Line {number + 1}: {error.problem or error.context}", cure) from None
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        raise _unreadable(f"This is neither YAML nor JSON: {error}") from None
    finally:
        loader.dispose()


def _check_depth(text: str) -> None:
    depth = 0
    for event in yaml.parse(text, yaml.CSafeLoader):
        depth += isinstance(event, yaml.CollectionStartEvent)
        depth -= isinstance(event, yaml.CollectionEndEvent)
        if depth > MAX_DEPTH:
            line = event.start_mark.line + 1 if event.start_mark else 1
            raise _unreadable(f"Line {line} is nested too deeply")


def _check_tree(root: yaml.Node) -> None:
    """Refuses a key that is there twice, which YAML would pass over, and aliases that multiply.
    Marks as text what only looks like a number."""
    nodes, seen = [root], 0
    while nodes:
        node = nodes.pop()
        seen += 1
        if seen > MAX_NODES:
            raise _unreadable(f"More than {MAX_NODES} values", "Split the file")
        if node.tag.endswith((":int", ":float")) and _NOT_A_NUMBER.fullmatch(str(node.value)):
            node.tag = "tag:yaml.org,2002:str"
        if isinstance(node, yaml.SequenceNode):
            nodes += node.value
        if isinstance(node, yaml.MappingNode):
            nodes += [part for pair in node.value for part in pair]
            keys = set()
            for key in (key for key, _ in node.value if isinstance(key, yaml.ScalarNode)):
                if key.value in keys and key.value != "<<":
                    line = key.start_mark.line + 1
                    raise _unreadable(f"Line {line}: `{key.value}` is given twice", "Keep one")
                keys.add(key.value)


def _entries(node: yaml.Node, document: Any) -> Iterable[tuple[yaml.Node, Any]]:
    if isinstance(document, list):
        return zip(node.value, document, strict=True)
    return [] if document is None else [(node, document)]


def _spec(node: yaml.Node, data: Any) -> AnySpec:
    try:
        return spec_from_json(data)
    except SpecInvalid as error:
        line = _line_of(node, (error.field or "").rpartition(".")[2])
        raise SpecInvalid(
            f"Line {line}: {error.cause}", error.cure, field=error.field, code=error.code
        ) from None


def _line_of(node: yaml.Node, field: str) -> int:
    """Where the field is given, or else where its specification begins."""
    nodes = [node]
    while nodes:
        inner = nodes.pop(0)
        for key, value in inner.value if isinstance(inner, yaml.MappingNode) else ():
            if field and str(key.value).lower().replace("-", "_") == field:
                return int(key.start_mark.line) + 1
            nodes.append(value)
    return int(node.start_mark.line) + 1


def _unreadable(cause: str, cure: str = "") -> SpecInvalid:
    return SpecInvalid(cause, cure, code="spec_unreadable")
