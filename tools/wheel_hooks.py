"""Hatchling's hooks for Calamari's wheel.

The wheel has a clone's layout, so that relative paths hold, and a .pth file for the package roots.
It includes the built web UI and manual, and the packages of requirements/as-is.txt with their licences:
graphite-web cannot be a dependency, since it requires Django below 3.1.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
import venv
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.metadata.plugin.interface import MetadataHookInterface

ROOT = Path(__file__).resolve().parents[1]
HOME = "calamari_home"
ROOTS = ("api", "client", "rest-api", "webapp", "cthulhu", "minion", "demo", "as-is")
COPIED = (
    "api",
    "client",
    "rest-api",
    "webapp/calamari_web",
    "webapp/calamari_ctl",
    "cthulhu",
    "minion",
    "demo",
    "salt",
    "conf",
)
MADE = shutil.ignore_patterns("__pycache__", "node_modules", "dist")


class Dependencies(MetadataHookInterface):
    def update(self, metadata: dict[str, Any]) -> None:
        metadata["dependencies"] = _required("run.in")
        metadata["optional-dependencies"] = {"ldap": _required("ldap.in")}


def _required(file: str) -> list[str]:
    lines = (ROOT / "requirements" / file).read_text().splitlines()
    return [name for line in lines if (name := line.partition("#")[0].strip())]


class Contents(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        self._scratch = tempfile.TemporaryDirectory()
        scratch = Path(self._scratch.name)
        home = scratch / HOME
        for part in COPIED:
            shutil.copytree(ROOT / part, home / part, ignore=MADE)
        venv.create(scratch / "tools", with_pip=True)
        wanted = ROOT / "requirements"
        self._run("pip", "install", "distro")
        self._run("pip", "install", "-r", wanted / "build.txt", "-r", wanted / "node.txt")
        as_is = ("--no-deps", "--no-build-isolation", "--no-compile", "-r", wanted / "as-is.txt")
        self._run("pip", "install", "--prefix", scratch / "as-is", *as_is)
        self._pack_diamond(scratch, home / "salt/calamari/diamond/files/libraries.zip")
        (packages,) = (scratch / "as-is").glob("lib/*/site-packages")
        # With their metadata pip would complain about their requirements
        for info in packages.glob("*.dist-info"):
            info.rename(info.with_suffix(".licence"))
        packages.rename(home / "as-is")
        self._build_pages(scratch / "ui", home / "webapp/ui")
        self._run("pip", "install", "--no-compile", "-r", wanted / "manual.txt")
        self._run("python", "-m", "tools.manual", home / "webapp/ui/dist")
        (scratch / "pth").write_text("".join(f"{HOME}/{root}\n" for root in ROOTS))
        build_data["force_include"] = {str(home): HOME, str(scratch / "pth"): "calamari.pth"}
        build_data["shared_data"] = {str(scratch / "as-is/share/diamond"): "share/diamond"}
        # With nothing selected, hatchling takes of a shared directory only what is an artifact
        build_data["artifacts"] = ["/share/diamond"]
        build_data["shared_scripts"] = {
            str(scratch / "as-is/bin/carbon-cache.py"): "carbon-cache.py"
        }

    def _pack_diamond(self, scratch: Path, archive: Path) -> None:
        locked = (ROOT / "requirements/run.txt").read_text().split()
        self._run("pip", "install", next(it for it in locked if it.startswith("configobj==")))
        self._run("python", "tools/pack_diamond.py", archive, scratch / "as-is", scratch / "tools")

    def _build_pages(self, place: Path, target: Path) -> None:
        shutil.copytree(ROOT / "webapp/ui", place, ignore=MADE)
        self._run("npm", "install", "--no-save", "--no-audit", "--no-fund", cwd=place)
        self._run("npm", "run", "bundle", cwd=place)
        shutil.copytree(place / "dist", target / "dist")

    def _run(self, *words: str | Path, cwd: Path = ROOT) -> None:
        given = {
            "PATH": f"{self._scratch.name}/tools/bin:{os.environ['PATH']}",
            "PYTHONPATH": str(ROOT / "tools/old_setups"),
            "GRAPHITE_NO_PREFIX": "True",
        }
        subprocess.run(words, check=True, cwd=cwd, env=os.environ | given)

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._scratch.cleanup()
