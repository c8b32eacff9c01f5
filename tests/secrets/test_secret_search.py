"""The search for secrets finds them in each form in which we store data."""

from __future__ import annotations

import contextlib
import random
import sqlite3
import zlib

import msgpack

from calamari_demo.keyring import new_secret
from tests.fixtures.secret_search import SecretSearch


def test_a_key_is_found_in_text_in_compressed_msgpack_and_in_a_database(tmp_path):
    key = new_secret()
    packed = zlib.compress(random.Random(1).randbytes(20_000).hex().encode() + key.encode() * 9)
    (tmp_path / "log").write_text(f"key = {key}")
    (tmp_path / "other").write_text(new_secret())
    (tmp_path / "return.p").write_bytes(msgpack.packb({"data": packed}))
    with contextlib.closing(sqlite3.connect(tmp_path / "db")) as database, database:
        database.execute("CREATE TABLE maps (data)")
        database.execute("INSERT INTO maps VALUES (?)", [packed])
    search = SecretSearch(tmp_path)
    search.add_key(key, "a")
    assert {path.name for _, path in search.found()} == {"log", "return.p", "db"}
