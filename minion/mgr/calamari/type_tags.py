"""Avoids clashes of type version tags with other mgr modules. Import before defining any class.

From Python 3.12 on each interpreter assigns version tags independently, and caches attributes by
tag. ceph-mgr passes objects between interpreters, where a class then gets the attributes of an
unrelated one: "descriptor '__dict__' for 'ServiceSpec' objects doesn't apply". So we use up the
tags that other interpreters assign.
"""

import sys

PER_INTERPRETER_TAGS = (3, 12)

if sys.version_info >= PER_INTERPRETER_TAGS:
    for _ in range(1000):  # a class gets at most a thousand tags
        _spent = type("Spent", (), {"count": 0})
        for _ in range(900):
            _spent.count += 1  # type: ignore[attr-defined]
