"""`make release-set NAME=2.1.0`: record what a release promises, for the tests of all later ones.

The release is the code of this clone, or of another one that is installed (`tools/install.sh test`).
Its demo and its simulated hosts are started and used for some minutes, since only real parts write
real data. Parts that exist are kept, so the same command continues after a failure.
"""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
from pathlib import Path

from . import manual_addresses
from .api_shape import shapes_of
from .completeness import ADVICE, unrecorded
from .connected_data import connected_replies, write_connected
from .data import data_replies, keep_replies, write_data
from .managed_data import replies_of, write_managed
from .released import HERE, REPOSITORY, write_lines

PARTS = {
    "data": (write_data, data_replies),
    "managed": (write_managed, replies_of),
    "connected": (write_connected, connected_replies),
}
"""`data` comes first: the others use its tables."""


def write_interfaces(tree: Path, target: Path) -> None:
    """What programs rely on, as the release's own code tells it."""
    argv = [tree / ".venv/bin/python", HERE / "interfaces.py"]
    found = json.loads(subprocess.run(argv, check=True, stdout=subprocess.PIPE).stdout)
    manual_addresses.write(tree / "webapp/ui/dist/manual", target)
    write_lines(target / "api.json", shapes_of(found["api"]))
    for name, lines in found["lines"].items():
        (target / name).write_text("".join(f"{line}\n" for line in lines))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.releases", description=__doc__)
    parser.add_argument("name", help="of the release, and of its directory")
    parser.add_argument("--tree", type=Path, default=REPOSITORY, help="a clone of it (this one)")
    parser.add_argument("--only", choices=("interfaces", *PARTS), help="record one part")
    given = parser.parse_args()
    tree, target = given.tree.resolve(), HERE / given.name
    target.mkdir(exist_ok=True)
    if given.only in (None, "interfaces") and not (target / "api.json").exists():
        write_interfaces(tree, target)
        print(f"Wrote the interfaces to {target}")
    for name in (name for name in PARTS if given.only in (None, name)):
        part, (write, ask) = target / name, PARTS[name]
        if not part.exists():
            try:
                write(tree, part)
            except BaseException:
                shutil.rmtree(part, ignore_errors=True)
                raise
        if not (part / "replies.json").exists():
            keep_replies(tree, part, ask)
            print(f"Wrote {part}")
    if given.only is None and (missing := unrecorded(target)):
        raise SystemExit(ADVICE.format(", ".join(missing)))


if __name__ == "__main__":
    main()
