"""Writes CONTENTS.md and licences/: what is bundled, under which terms, and from which sources."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from importlib.metadata import Distribution, distributions
from pathlib import Path

from .debian import SUITE
from .runtime import MODULES_DIR, Runtime

_DEBIAN = f"""\
# Bundled software

Your system's updates do not reach these programs and libraries. A new build has their current versions.

## From Debian {SUITE}

The files are unchanged. Their packages were checked against the index that Debian has signed. `licences/` has each
package's copyright file, which says to which parts each licence applies. `apt-get source NAME=VERSION` fetches a source while
Debian {SUITE} has that version, and `debsnap NAME VERSION` fetches it from Debian's snapshots at any time.

| Package | Version | Licences | Source package | SHA-256 of the package |
|---|---|---|---|---|"""
_PYTHON = f"""
## From the Python Package Index

Each was checked against the hash in Calamari's lock files. The text of its licence, and of those of the libraries that it brings,
is in its `.dist-info` directory in `runtime/{MODULES_DIR}`. `pip download --no-deps --no-binary :all: NAME==VERSION`
fetches a source.

| Package | Version | Licence | Project |
|---|---|---|---|"""
_CALAMARI = """
## Calamari

Its licence is LGPL-2.1-or-later, and `calamari/` is its source. The web UI in `calamari/webapp/ui/dist` is built from
`calamari/webapp/ui/src` and these packages of npm, whose licences are in `licences/npm`. `npm pack NAME@VERSION` fetches one.
The manual in `dist/manual` is built from `docs` with Zensical (MIT), whose licences are in `dist/manual/assets`.

| Package | Version | Licence |
|---|---|---|"""
LONGEST_LICENCE_NAME = 80


def write(place: Path, runtime: Runtime, web_ui: Path | None = None) -> None:
    """List the runtime's packages and, given the installed `web_ui`, those of the server too."""
    licences = place / "licences"
    shutil.copytree(runtime.unpacked.one("usr/share/common-licenses"), licences / "common-licenses")
    lines = [_DEBIAN, *_debian_rows(runtime, licences)]
    if web_ui:
        lines += [_PYTHON, *_python_rows(runtime), _CALAMARI, *_npm_rows(web_ui, licences / "npm")]
    (place / "CONTENTS.md").write_text("\n".join(lines) + "\n")


def _debian_rows(runtime: Runtime, licences: Path) -> Iterator[str]:
    for package in sorted(runtime.packages):
        file = runtime.unpacked.one(f"usr/share/doc/{package.name}/copyright")
        shutil.copy(file, licences / package.name)
        names = re.findall(r"^License: *(\S.*)", file.read_text(errors="replace"), re.MULTILINE)
        licence = "; ".join(dict.fromkeys(names)) or f"see `licences/{package.name}`"
        source = f"{package.source} {package.source_version}"
        yield _row(package.name, package.version, licence, source, package.sha256)


def _python_rows(runtime: Runtime) -> Iterator[str]:
    installed = distributions(path=[str(runtime.path / MODULES_DIR)])
    for package in sorted(installed, key=lambda package: package.name.lower()):
        yield _row(package.name, package.version, _licence_of(package), _project_of(package))


def _licence_of(package: Distribution) -> str:
    """Read the licence from the first of the three fields that packages use for it."""
    for field in ("License-Expression", "License"):
        for name in package.metadata.get_all(field) or ():
            if 0 < len(name) <= LONGEST_LICENCE_NAME:
                return str(name)
    classifiers = package.metadata.get_all("Classifier") or ()
    names = [line.rpartition(" :: ")[2] for line in classifiers if line.startswith("License ::")]
    return "; ".join(names) or "see its `.dist-info`"


def _project_of(package: Distribution) -> str:
    links = package.metadata.get_all("Project-URL") or []
    sources = [link for link in links if re.match(r"(?i)source|repo|code|github,|home", link)]
    candidates = [*sources, *(package.metadata.get_all("Home-page") or ()), *links, ""]
    return str(candidates[0]).rpartition(", ")[2]


def _npm_rows(web_ui: Path, licences: Path) -> Iterator[str]:
    locked = json.loads((web_ui / "package-lock.json").read_text())["packages"]
    for directory, facts in sorted(locked.items()):
        if not directory or facts.get("dev") or facts.get("devOptional"):
            continue
        name = directory.rpartition("node_modules/")[2]
        for file in (web_ui / directory).glob("[Ll][Ii][Cc][Ee][Nn]*"):
            (licences / name).mkdir(parents=True, exist_ok=True)
            shutil.copy(file, licences / name)
        manifest = json.loads((web_ui / directory / "package.json").read_text())
        yield _row(name, facts["version"], manifest.get("license", f"see `licences/npm/{name}`"))


def _row(*cells: str) -> str:
    return "| " + " | ".join(" ".join(cell.replace("|", "or").split()) for cell in cells) + " |"
