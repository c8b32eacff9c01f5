"""Keeps our classes apart from those of the other modules. Imported before any of them is made.

From 3.12 on each interpreter numbers its classes by itself, and caches attributes by that number.
ceph-mgr hands objects from one interpreter to another, where a class then gets the attributes of an
unrelated one: "descriptor '__dict__' for 'ServiceSpec' objects doesn't apply". So we use up the
numbers that others have.
"""

import sys

NUMBERS_APART = (3, 12)

if sys.version_info >= NUMBERS_APART:
    for _ in range(1000):  # a class gets at most a thousand numbers
        _spent = type("Spent", (), {"count": 0})
        for _ in range(900):
            _spent.count += 1  # type: ignore[attr-defined]
