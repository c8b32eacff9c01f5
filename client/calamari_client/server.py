"""`calamari serve`, which needs the server's packages."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.util import find_spec

SERVER = "calamari_ctl"
"""It is there only where the server is installed."""


def serve(arguments: Sequence[str]) -> int:
    if not find_spec(SERVER):
        sys.exit("calamari: Only the client is installed. `serve` needs the server: docs/serve.md")
    return int(import_module(f"{SERVER}.serve.main").main(arguments))
