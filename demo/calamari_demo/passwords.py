"""Checks a password in the demo's database: failed logins would lock the user out."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from pathlib import Path

import argon2


def is_password_of(database: Path, user: str, password: str) -> bool:
    with closing(sqlite3.connect(f"{database.as_uri()}?mode=ro", uri=True)) as connection:
        query = "SELECT password FROM auth_user WHERE username = ?"
        (stored,) = connection.execute(query, (user,)).fetchone() or ("",)
    try:
        # Django puts the name of its hasher in front
        return argon2.PasswordHasher().verify(stored.removeprefix("argon2"), password)
    except (argon2.exceptions.VerificationError, argon2.exceptions.InvalidHashError):
        return False
