"""ETags, and how `If-Match` and `If-None-Match` compare them (docs/api.md)."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from ..errors import PreconditionFailed
from ..wire import ETAG, ETAG_FIELDS
from .encoding import etag_of

ANY = "*"
REST = "+"
"""Among the covered fields: no other member is a usage or an age. The tag then gets a second part
for them, which only `If-None-Match` compares."""


@dataclass(frozen=True)
class Tag:
    text: str
    fields: Sequence[str] = ()
    """The members that `If-Match` compares; none: the whole body."""
    is_exact: bool = True
    """It changes with any change of the body."""

    @classmethod
    def of(cls, body: bytes, covered: Sequence[str] = (), unshown: Any = None) -> Tag:
        """`unshown` is state that the body lacks. It must not be a secret that can be guessed."""
        row = msgspec.json.decode(body) if covered else None
        if not isinstance(row, dict):
            return cls(etag_of(body))
        fields = sorted({name for name in covered if name.partition(".")[0] in row})
        state = [unshown, {name: _member(row, name.split(".")) for name in fields}]
        text = _digest(msgspec.json.encode(state, order="sorted"))
        if row.keys() <= set(fields):
            return cls(f'"{text}"', fields)
        if REST in covered:
            return cls(f'"{text}-{_digest(body)}"', fields)
        return cls(f'"{text}"', fields, is_exact=False)

    def headers(self) -> dict[str, str]:
        return {ETAG: self.text} | ({ETAG_FIELDS: ",".join(self.fields)} if self.fields else {})

    def is_cached(self, if_none_match: str | None) -> bool:
        """Whether the caller has this very body."""
        return self.is_exact and self.text in _listed(if_none_match or "")

    def matches(self, if_match: str) -> bool:
        return if_match.strip() == ANY or _state(self.text) in map(_state, _listed(if_match))


def require_match(tag: Tag | None, if_match: str, what: str) -> None:
    """`tag` is None if there is nothing to GET at the URL. Raises PreconditionFailed."""
    if tag is None:
        raise PreconditionFailed(f"{what} has no ETag, so If-Match cannot hold")
    if not tag.matches(if_match):
        raise PreconditionFailed(f"{what} has been changed or replaced since it was read")


def _listed(header: str) -> list[str]:
    """Compression, here or in a proxy, makes a tag weak though it stands for the same state."""
    return [each.strip().removeprefix("W/") for each in header.split(",")]


def _state(text: str) -> str:
    return text.strip('"').partition("-")[0]


def _member(value: Any, path: Sequence[str]) -> Any:
    if path and isinstance(value, list):
        return [_member(each, path) for each in value]
    if path and isinstance(value, dict):
        return _member(value.get(path[0]), path[1:])
    return value


def _digest(data: bytes) -> str:
    return hashlib.blake2b(data, digest_size=10).hexdigest()
