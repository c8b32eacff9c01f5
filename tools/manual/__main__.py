"""`python -m tools.manual DIRECTORY`, with the packages of requirements/manual.txt."""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from . import forwarding, output, sources

HERE = Path(__file__).resolve().parent


def build(target: Path) -> None:
    """Replace `target` with a new build of the manual. Exit if the generator fails."""
    with tempfile.TemporaryDirectory() as scratch:
        project = Path(scratch)
        sources.copy_to(project / "docs")
        shutil.copytree(HERE / "theme", project / "theme")
        shutil.copy(sources.ROOT / "webapp/ui/src/icon.svg", project / "theme/assets")
        _configure(project / "mkdocs.yml")
        command = [sys.executable, "-m", "zensical", "build"]
        done = subprocess.run(command, cwd=project, capture_output=True, text=True)
        if done.returncode:
            sys.exit(f"The manual could not be built:\n{done.stdout}{done.stderr}")
        forwarding.add_to(project / "site")
        output.finish(project / "site")
        if target.exists():
            shutil.rmtree(target)
        shutil.copytree(project / "site", target)


def _configure(file: Path) -> None:
    groups = [{heading: pages} for heading, pages in sources.sidebar().items()]
    navigation = json.dumps([sources.INDEX, *groups])
    file.write_text(f"{(HERE / 'settings.yml').read_text()}nav: {navigation}\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Build the manual")
    parser.add_argument("directory", type=Path, help="The web UI's build, which gets manual/")
    build(parser.parse_args().directory / "manual")
