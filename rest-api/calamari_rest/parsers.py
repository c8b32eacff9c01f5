"""Input and output formats."""

from __future__ import annotations

from collections.abc import Mapping
from typing import IO, Any

import msgspec
from rest_framework.exceptions import ParseError
from rest_framework.parsers import BaseParser
from rest_framework.renderers import JSONRenderer

from cthulhu.base.nesting import TOO_DEEP, is_too_deep


class StrictJSONParser(BaseParser):
    """Strict RFC 8259: UTF-8 only, no NaN, and deep nesting is an error, not a crash."""

    media_type = "application/json"
    renderer_class = JSONRenderer

    def parse(
        self,
        stream: IO[bytes],
        media_type: str | None = None,
        parser_context: Mapping[str, Any] | None = None,
    ) -> Any:
        body = stream.read()
        if not body.strip():
            return {}
        try:
            value = msgspec.json.decode(body)
        except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
            raise ParseError(f"JSON parse error - {error}") from error
        if is_too_deep(value):
            raise ParseError(f"JSON parse error - {TOO_DEEP}")
        return value


class CalamariJSONRenderer(JSONRenderer):
    """With the charset in the content type, as the original API has it."""

    charset = "UTF-8"
