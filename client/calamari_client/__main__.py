"""Starts `calamari`. A server runs for long, so it does not spend memory on the other commands."""

from __future__ import annotations

import sys

from .server import serve


def main() -> int:
    if sys.argv[1:2] == ["serve"]:
        return serve(sys.argv[2:])
    from .main import main as run_command

    return run_command()


if __name__ == "__main__":
    sys.exit(main())
