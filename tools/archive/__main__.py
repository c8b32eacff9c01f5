"""`python -m tools.archive build|client`, for `make archive` and `make serve`."""

from __future__ import annotations

import argparse
import signal
import sys
from pathlib import Path

from . import client, server
from .commands import REPOSITORY, BuildFailed


def main() -> None:
    parser = argparse.ArgumentParser(prog="tools.archive")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("client", help="Fetch Ceph's client into .venv, if the system's is too old")
    build = commands.add_parser("build", help="Build the archive")
    build.add_argument("--into", type=Path, default=REPOSITORY / "build", metavar="DIRECTORY")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if options.command == "client":
            client.provide()
        else:
            archive = server.build(options.into)
            print(f"Wrote {archive} ({archive.stat().st_size / 1e6:.0f} MB)")
    except (BuildFailed, OSError) as error:
        sys.exit(f"archive: {error}")
    except KeyboardInterrupt:
        sys.exit("archive: interrupted")


if __name__ == "__main__":
    main()
