"""The TLS context for deliveries."""

from __future__ import annotations

import ssl
from functools import cache


@cache
def tls() -> ssl.SSLContext:
    """Uses the system's CA certificates; cached because loading them is slow."""
    return ssl.create_default_context()
