"""Reads the docstrings below the fields of rows and inputs, which Python does not keep."""

from __future__ import annotations

import ast
import inspect
import sys
from functools import cache
from itertools import pairwise

import msgspec


@cache
def texts_of(row: type[msgspec.Struct]) -> dict[str, str]:
    """The docstring of each field, by its JSON name."""
    texts: dict[str, str] = {}
    for base in reversed(row.__mro__):
        if issubclass(base, msgspec.Struct) and base is not msgspec.Struct:
            for member, said in pairwise(_body(base)):
                match member, said:
                    case (
                        ast.AnnAssign(target=ast.Name(id=name)),
                        ast.Expr(value=ast.Constant(value=str(text))),
                    ):
                        texts[name] = " ".join(text.split())
    names = {member.name: member.encode_name for member in msgspec.structs.fields(row)}
    return {names[name]: text for name, text in texts.items()}


def _body(row: type) -> list[ast.stmt]:
    for node in _module(row.__module__).body:
        if isinstance(node, ast.ClassDef) and node.name == row.__name__:
            return node.body
    return []


@cache
def _module(name: str) -> ast.Module:
    return ast.parse(inspect.getsource(sys.modules[name]))
