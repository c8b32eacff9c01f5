"""The operations of the REST API, as `make generate` writes them from the server's declarations.

A resource has `help` and `operations`. `key` is the field that holds an object's id, `named_by` the
one that people know it by if the id is a number, and `columns` are those of its list.

An operation is named `list`, `get`, `get <detail>`, `create`, `update`, `replace`, `delete` or as
its command. It has `help`, `method`, `path`, `retry`, and the `fields` of its body or query. With
`cluster`, which is `required` or `optional`, the path is below `cluster/<fsid>`.
"""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from functools import cache
from typing import Any

Entry = Mapping[str, Any]
PATH = os.path.join(os.path.dirname(__file__), "operations.json")


@cache
def resources() -> Mapping[str, Entry]:
    with open(PATH, "rb") as file:
        found: Mapping[str, Entry] = json.load(file)
    return found


def operation_of(resource: str, name: str) -> Entry:
    found: Entry = resources()[resource]["operations"][name]
    return found
