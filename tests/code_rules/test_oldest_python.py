"""What runs on Ceph hosts, and the client, use nothing that is newer than Python 3.9.

ruff finds newer syntax (pyproject.toml). This finds the usual things that parse on 3.9 and then
fail; mypy can no longer check for that version. tests/agent/test_python_3_9.py runs the code there.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[2]
PLACES = "salt", "minion/calamari_diamond", "minion/mgr", "client/calamari_client"
NEWER = re.compile(
    r"typing\.(Self|Unpack|TypeAlias|TypeGuard|ParamSpec|Concatenate|Never|(Not)?Required"
    r"|LiteralString|assert_never|override)|datetime\.UTC|enum\.StrEnum|itertools\.(pairwise|batched)"
    r"|contextlib\.(chdir|aclosing)|hashlib\.file_digest|types\.(NoneType|UnionType)|http\.HTTPMethod"
    r"|dataclasses\.KW_ONLY|os\.(setns|unshare|eventfd|splice)|tomllib.*|.*\.(bit_count|add_note)"
)
NEWER_KEYWORDS = {
    "strict": "zip",
    "key": "bisect.*|insort.*",
    "slots": "dataclass",
    "kw_only": "dataclass|field",
    "root_dir": "i?glob",
    "process_group": ".*",
    "ignore_cleanup_errors": ".*",
    "newline": "write_text",
}
TYPE = re.compile(r"(None|str|bytes|int|float|bool|list|tuple|dict|set|[A-Z][a-z]\w*)(\[.*\])?")


def executed(node: ast.AST) -> Iterator[ast.AST]:
    """Without annotations and what only a type checker reads."""
    yield node
    if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING":
        return
    skipped = getattr(node, "annotation", None), getattr(node, "returns", None)
    for child in ast.iter_child_nodes(node):
        if child not in skipped:
            yield from executed(child)


def is_too_new(node: ast.AST) -> bool:
    match node:
        case ast.BinOp(op=ast.BitOr()):
            return any(TYPE.fullmatch(ast.unparse(side)) for side in (node.left, node.right))
        case ast.ImportFrom():
            return any(NEWER.fullmatch(f"{node.module}.{each.name}") for each in node.names)
        case ast.Import():
            return any(NEWER.fullmatch(each.name) for each in node.names)
        case ast.Attribute():
            return bool(NEWER.fullmatch(f"{getattr(node.value, 'id', '')}.{node.attr}"))
        case ast.Call():
            name = getattr(node.func, "attr", None) or getattr(node.func, "id", "")
            newer = (NEWER_KEYWORDS.get(each.arg or "") for each in node.keywords)
            return any(pattern and re.fullmatch(pattern, name) for pattern in newer)
    return False


def too_new(source: str) -> list[int]:
    tree = ast.parse(source, feature_version=(3, 9))
    return [node.lineno for node in executed(tree) if is_too_new(node)]


@pytest.mark.thorough
def test_nothing_needs_a_newer_python() -> None:
    paths = [path for place in PLACES for path in (REPOSITORY / place).rglob("*.py")]
    paths.append(REPOSITORY / "minion/lean_salt_minion.py")
    assert [f"{path}:{line}" for path in paths for line in too_new(path.read_text())] == []


@pytest.mark.parametrize(
    "source",
    [
        "Version = int | str",
        "isinstance(error, Refused | Lost)",
        "zip(a, b, strict=True)",
        "from typing import Self",
        "datetime.UTC",
    ],
)
def test_what_has_failed_on_hosts_is_noticed(source: str) -> None:
    assert too_new(source) == [1]
