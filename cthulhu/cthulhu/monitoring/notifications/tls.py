"""The TLS context for deliveries."""

from __future__ import annotations

import ssl
from functools import lru_cache


@lru_cache(maxsize=32)
def tls(ca_certificate: str = "") -> ssl.SSLContext:
    """Trust this CA, or else those of the system, whose loading is slow. Raises SSLError."""
    return ssl.create_default_context(cadata=ca_certificate or None)
