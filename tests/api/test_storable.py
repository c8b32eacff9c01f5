"""A program may print any byte, and PostgreSQL takes no NUL."""

from __future__ import annotations

from cthulhu.persistence.storable import storable


def test_no_nul_is_left_at_any_depth() -> None:
    given = {"status": 0, "output": {"text": "a\0b", "lines": ["\0", None]}}
    assert storable(given) == {
        "status": 0,
        "output": {"text": "a\ufffdb", "lines": ["\ufffd", None]},
    }
