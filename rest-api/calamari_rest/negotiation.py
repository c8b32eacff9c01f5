"""Content negotiation for views that do not reply in JSON."""

from __future__ import annotations

from typing import Any

from rest_framework.negotiation import BaseContentNegotiation
from rest_framework.parsers import BaseParser
from rest_framework.renderers import BaseRenderer
from rest_framework.request import Request

from .parsers import CalamariJSONRenderer


class JsonForErrors(BaseContentNegotiation):
    """The view writes its own reply; DRF renders only errors, as JSON.

    DRF would otherwise return 406 to an EventSource or a scraper, or consume `?format=`.
    """

    def select_parser(self, request: Request, parsers: Any) -> BaseParser | None:
        return None

    def select_renderer(
        self, request: Request, renderers: object, format_suffix: str | None = None
    ) -> tuple[BaseRenderer, str]:
        return CalamariJSONRenderer(), "application/json"
