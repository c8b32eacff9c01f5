"""Image specs, as `rbd` writes them: `pool/image`, `pool/namespace/image@snapshot`.

They are the ids of the API. librbd allows `/` and `@` within a part; there, these and `%` are
percent-encoded.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from ..errors import NotFound

_ESCAPES = {"%": "%25", "/": "%2F", "@": "%40"}
_TABLE = str.maketrans(_ESCAPES)


class Spec(NamedTuple):
    pool: str
    namespace: str = ""
    name: str = ""
    snapshot: str = ""

    def __str__(self) -> str:
        path = "/".join(part.translate(_TABLE) for part in self[:3] if part)
        return f"{path}@{self.snapshot.translate(_TABLE)}" if self.snapshot else path


def parse_namespace(text: str) -> Spec:
    """`pool` is its default namespace. Raises NotFound."""
    parts = [_unescaped(part) for part in text.split("/")]
    if len(parts) > 2 or not all(parts):
        raise NotFound(f"`{text}` is not a namespace: write pool or pool/namespace")
    return Spec(*parts)


def parse_image(text: str, field: str | None = None) -> Spec:
    """Raises NotFound."""
    parts = [_unescaped(part) for part in text.split("/")]
    if len(parts) not in (2, 3) or not all(parts) or "@" in text:
        how = "write pool/image or pool/namespace/image"
        raise NotFound(f"`{text}` is not an image: {how}", field=field)
    return Spec(parts[0], "".join(parts[1:-1]), parts[-1])


def parse_snapshot(text: str, field: str | None = None) -> Spec:
    """Raises NotFound."""
    image, _, snapshot = text.partition("@")
    if not snapshot:
        raise NotFound(f"`{text}` is not a snapshot: write pool/image@snapshot", field=field)
    return parse_image(image, field)._replace(snapshot=_unescaped(snapshot))


def _unescaped(part: str) -> str:
    return re.sub("%(25|2F|40)", lambda found: chr(int(found[1], 16)), part)
