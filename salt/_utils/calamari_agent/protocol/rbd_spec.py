"""Image specs, as `rbd` writes them: `pool/image`, `pool/namespace/image@snapshot`.

They are the ids of the API. librbd allows `/` and `@` within a part; there, these and `%` are
percent-encoded. A text with any other `%` is no such id, so it is taken as Ceph's names.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple
from urllib.parse import unquote

_ESCAPES = str.maketrans({"%": "%25", "/": "%2F", "@": "%40"})


def reader_of(text: str) -> Callable[[str], str]:
    """Return the function that turns each part of this text into Ceph's name.

    Nothing is decoded unless the text is an id: `v%41` must not find the image `vA`.
    """
    return str if re.search("%(?!25|2F|40)", text) else unquote


class Spec(NamedTuple):
    pool: str
    namespace: str = ""
    name: str = ""
    snapshot: str = ""

    def __str__(self) -> str:
        path = "/".join(part.translate(_ESCAPES) for part in self[:3] if part)
        return f"{path}@{self.snapshot.translate(_ESCAPES)}" if self.snapshot else path

    @classmethod
    def of_image(cls, text: str, within: str = "") -> Spec:
        """Parse an image's id, which may be the start of the id `within`. Raises ValueError."""
        parts = [*map(reader_of(within or text), text.split("/"))]
        if len(parts) not in (2, 3) or not all(parts) or "@" in text:
            raise ValueError(f"`{text}` is not an image: write pool/image or pool/namespace/image")
        return cls(parts[0], "".join(parts[1:-1]), parts[-1])
