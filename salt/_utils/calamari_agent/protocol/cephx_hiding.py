"""Hides cephx keys in the output of programs, which is journalled and cached on its way."""

from __future__ import annotations

import re

from . import secret_rule

HIDDEN = secret_rule.HIDDEN.encode()
KEY = re.compile(secret_rule.CEPHX_KEY.pattern.encode())
_BEGINNING = re.compile(rb"A(?:[Qg](?:[A-D][A-Za-z0-9+/=]{0,56})?)?\Z")


def hidden(text: str) -> str:
    return KEY.sub(HIDDEN, text.encode()).decode()


class KeyFilter:
    """For output that arrives in parts, which may end within a key."""

    def __init__(self) -> None:
        self.rest = b""
        """Held back; the caller writes it when the output has ended."""

    def feed(self, data: bytes) -> bytes:
        text = KEY.sub(HIDDEN, self.rest + data)
        beginning = _BEGINNING.search(text, max(0, len(text) - 60))
        cut = beginning.start() if beginning else len(text)
        self.rest = text[cut:]
        return text[:cut]
