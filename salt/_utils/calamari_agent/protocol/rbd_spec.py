"""Image specs, as `rbd` writes them: `pool/image`, `pool/namespace/image@snapshot`.

They are the ids of the API. librbd allows `/` and `@` within a part; there, these and `%` are
percent-encoded.
"""

from __future__ import annotations

from typing import NamedTuple
from urllib.parse import unquote

_ESCAPES = str.maketrans({"%": "%25", "/": "%2F", "@": "%40"})


class Spec(NamedTuple):
    pool: str
    namespace: str = ""
    name: str = ""
    snapshot: str = ""

    def __str__(self) -> str:
        path = "/".join(part.translate(_ESCAPES) for part in self[:3] if part)
        return f"{path}@{self.snapshot.translate(_ESCAPES)}" if self.snapshot else path

    @classmethod
    def of_image(cls, text: str) -> Spec:
        """Raises ValueError."""
        parts = [unquote(part) for part in text.split("/")]
        if len(parts) not in (2, 3) or not all(parts) or "@" in text:
            raise ValueError(f"`{text}` is not an image: write pool/image or pool/namespace/image")
        return cls(parts[0], "".join(parts[1:-1]), parts[-1])
