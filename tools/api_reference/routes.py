"""The routes of the API, read from the URL configuration. Django must be set up."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from calamari_rest.urls import urlpatterns
from tools.api_reference.schema import METHODS, PREFIX


@dataclass(frozen=True)
class Route:
    """One URL pattern below /api/v2/, with the methods that its view class implements."""

    pattern: str
    methods: frozenset[str]
    view: Any

    @property
    def template(self) -> str:
        """Return the path as OpenAPI writes it, with `{id}`."""
        pieces = (
            f"{{{name}}}" if name else piece.replace(r"\.", ".")
            for name, piece in split(self.pattern)
        )
        return PREFIX + "".join(pieces)


def routes() -> Iterator[Route]:
    """Yield every route of the API, in the order in which Django tries them."""
    for entry in urlpatterns:
        pattern = str(entry.pattern).removeprefix("^").removesuffix(r"\Z")
        function: Any = entry.callback
        view = getattr(function, "view_class", None) or function.cls
        own = [method for method in METHODS if hasattr(view, method)]
        actions = getattr(function, "actions", None) or own
        # Django REST framework adds `head` to a ViewSet with its first call.
        methods = frozenset(name.upper() for name in actions if name != "head")
        yield Route(pattern, methods, view)


def split(pattern: str) -> Iterator[tuple[str, str]]:
    """Yield the pieces of a URL pattern: ("", text), or (name of the group, its pattern)."""
    while (start := pattern.find("(?P<")) >= 0:
        yield "", pattern[:start]
        name, _, rest = pattern[start + 4 :].partition(">")
        depth, in_class, end = 1, False, 0
        while depth:
            char = rest[end]
            if char == "\\":
                end += 1
            elif in_class:
                in_class = char != "]"
            else:
                in_class = char == "["
                depth += (char == "(") - (char == ")")
            end += 1
        yield name, rest[: end - 1]
        pattern = rest[end:]
    yield "", pattern
