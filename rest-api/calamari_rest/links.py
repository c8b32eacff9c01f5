"""Addresses for callers, with the path of `[calamari_web] public_url` in front.

`request.path` has that prefix too, so code that decides by the path reads `request.path_info`.
"""

from __future__ import annotations

from django.conf import settings
from django.http import HttpRequest


def public_path(path: str) -> str:
    return f"{settings.FORCE_SCRIPT_NAME}{path}"


def public_url(request: HttpRequest, path: str) -> str:
    return request.build_absolute_uri(public_path(path))
