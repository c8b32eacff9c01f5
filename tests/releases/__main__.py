"""`make release-set NAME=2.1.0`: write down what a release promises, for the tests of all later ones.

    python -m tests.releases NAME [--tree CLONE]

The release is the code of this clone, or of another one that is installed (`tools/install.sh test`).
Its demonstration (used_server.py) and its pretend hosts (used_rack.py) are started and used for some
minutes, since only real parts write real data.
"""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import tempfile
from pathlib import Path

from .api_shape import shapes_of
from .data import write_data
from .managed_data import write_managed
from .released import HERE, REPOSITORY, write_lines


def write_interfaces(tree: Path, target: Path) -> None:
    """What programs rely on, as the release's own code tells it."""
    argv = [tree / ".venv/bin/python", HERE / "interfaces.py"]
    found = json.loads(subprocess.run(argv, check=True, stdout=subprocess.PIPE).stdout)
    write_lines(target / "api.json", shapes_of(found["api"]))
    for name, lines in found["lines"].items():
        (target / name).write_text("".join(f"{line}\n" for line in lines))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.releases", description=__doc__)
    parser.add_argument("name", help="of the release: the directory's")
    parser.add_argument("--tree", type=Path, default=REPOSITORY, help="a clone of it (this one)")
    given = parser.parse_args()
    tree, target = given.tree.resolve(), HERE / given.name
    if target.exists():
        parser.error(f"{target} is there already")
    with tempfile.TemporaryDirectory() as scratch:
        made = Path(scratch) / given.name
        made.mkdir()
        write_interfaces(tree, made)
        write_data(tree, made / "data")
        write_managed(tree, made / "managed")
        shutil.copytree(made, target)
    print(f"Wrote {target}")


if __name__ == "__main__":
    main()
