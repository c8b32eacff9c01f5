"""The page of error codes, from the error classes and the errors that the web process builds."""

from __future__ import annotations

import ast
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import pairwise

from rest_framework.exceptions import APIException

from calamari_rest.problems import _CODES

from . import ROOT, explanations, require_same, table

SOURCES = (
    "cthulhu/cthulhu",
    "api/calamari_api",
    "rest-api/calamari_rest",
    "webapp/calamari_web",
)
MAY_DECLARE = re.compile(r"\bcode\b|\b[45]\d\d,|Refused\(|^class \w+\(", re.MULTILINE)
"""Parsing only the files that match saves a part of the time."""

Found = Iterator[tuple[str, int | None]]
"""Codes, each with its HTTP status if it has one."""


def page() -> str:
    texts = explanations("errors.toml")
    meanings, statuses = texts["codes"], declared()
    require_same(statuses, meanings, "errors.toml")
    shown = {code: ", ".join(map(str, sorted(each))) or "none" for code, each in statuses.items()}
    shown |= texts["statuses"]
    rows = [(f"`{code}`", shown[code], meanings[code]) for code in sorted(shown)]
    return f"{texts['introduction']}\n{table(('Code', 'Status', 'Meaning'), rows)}\n"


def declared() -> dict[str, set[int]]:
    """Each code of the server, with the statuses that it has."""
    files = (file for source in SOURCES for file in sorted((ROOT / source).rglob("*.py")))
    texts = (text for file in files if MAY_DECLARE.search(text := file.read_text()))
    nodes = [node for text in texts for node in ast.walk(ast.parse(text))]
    classes = [node for node in nodes if isinstance(node, ast.ClassDef)]
    statuses: dict[str, set[int]] = defaultdict(set)
    for code, status in (*_of_classes(classes), *_of_calls(nodes), *_of_framework()):
        statuses[code] |= {status} if status else set()
    return dict(statuses)


def _of_classes(classes: list[ast.ClassDef]) -> Found:
    by_name = defaultdict(list)
    for each in classes:
        by_name[each.name].append(each)

    def status_of(kind: ast.ClassDef) -> int | None:
        if isinstance(own := _constants(kind).get("status"), int):
            return own
        names = (ast.unparse(base).rpartition(".")[2] for base in kind.bases)
        bases = (base for name in names if name != kind.name for base in by_name[name])
        return next(filter(None, map(status_of, bases)), None)

    for each in classes:
        if isinstance(code := _constants(each).get("code"), str):
            yield code, status_of(each)


def _constants(kind: ast.ClassDef) -> dict[str, object]:
    """Of statements such as `status, code = 404, "not_found"`."""
    return {
        name.id: value.value
        for statement in kind.body
        if isinstance(statement, ast.Assign)
        for name, value in zip(_parts(statement.targets[0]), _parts(statement.value), strict=False)
        if isinstance(name, ast.Name) and isinstance(value, ast.Constant)
    }


def _parts(node: ast.expr) -> list[ast.expr]:
    return node.elts if isinstance(node, ast.Tuple) else [node]


def _of_calls(nodes: Iterable[ast.AST]) -> Found:
    for node in nodes:
        match node:
            case ast.Call(ast.Name("Refused"), [ast.Constant(str(code)), *_]):
                yield code, None  # single sign-on
            case ast.keyword("code", ast.Constant(str(code))) if code.startswith("spec_"):
                yield code, 400
            case ast.Call(args=values) | ast.Tuple(values):
                yield from _of_arguments(values)


def _of_arguments(values: list[ast.expr]) -> Found:
    """A status that is followed by a code, as in `ProblemError(409, "in_use", …)`."""
    for pair in pairwise(values):
        match pair:
            case (ast.Constant(int(status)), ast.Constant(str(code))):
                if 400 <= status < 600 and re.fullmatch("[a-z_]+", code):
                    yield code, status


def _of_framework() -> Found:
    for kind, code in _CODES.items():
        assert issubclass(kind, APIException)
        # DRF answers 403 in place of 401 when it offers no HTTP authentication scheme.
        yield code, 403 if kind.status_code == 401 else kind.status_code
