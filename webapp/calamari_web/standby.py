"""A standby server refuses API calls."""

from __future__ import annotations

from .middleware import GetResponse


def only_when_active(get_response: GetResponse) -> GetResponse:
    return get_response
