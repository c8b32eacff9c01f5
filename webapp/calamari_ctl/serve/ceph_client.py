"""Chooses the server's Ceph client, which pip cannot install, and says what it cannot do.

The archive has a client, and runs in its Python. `make serve` may have fetched one, whose librados
the agent then calls through that client's Python. Otherwise the client is the system's.
"""

from __future__ import annotations

import ctypes.util
import os
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from pathlib import Path

from calamari_agent.connections import confine
from calamari_agent.protocol.connections import CLIENT_PROGRAMS, CLIENT_PYTHON, has_new_cephx
from calamari_agent.protocol.distributions import install_command
from cthulhu.cluster.releases import numbers, version_in

FETCHED = Path(sys.prefix, "ceph-client")
CHOICE = "CALAMARI_CEPH_CLIENT"
"""If this variable is `system`, no client is fetched, and a fetched one is not used."""
VARIABLES = CHOICE, confine.MORE_READABLE
PLACES = "lib/python3/dist-packages", "lib64/python3*/site-packages"
"""Below /usr: those of Debian and of RHEL."""


def _installed(file: str) -> Path | None:
    return next((path for place in PLACES for path in Path("/usr").glob(f"{place}/{file}")), None)


def link_bindings(directory: Path) -> bool:
    """Links them into a directory for PYTHONPATH, because the system's other packages would shadow
    ours. False if they are missing, or are built for another version of Python."""
    suffix = sysconfig.get_config_var("EXT_SUFFIX")
    found = [_installed(name) for name in (f"rados{suffix}", f"rbd{suffix}", "ceph_argparse.py")]
    directory.mkdir(parents=True, exist_ok=True)
    for path in filter(None, found):
        if not (directory / path.name).is_symlink():
            (directory / path.name).symlink_to(path)
    return all(found)


def prefers_system() -> bool:
    """Tell whether the system's client was chosen, or is complete and reads all keys."""
    if os.environ.get(CHOICE) == "system":
        return True
    is_complete = _installed("rados.*.so") and all(map(shutil.which, CLIENT_PROGRAMS))
    version = _version()
    return bool(is_complete and version and has_new_cephx(numbers(version)))


def use_bundled() -> bool:
    """Make this process and its children use a client that Calamari has brought, if it has."""
    if _is_archive():
        _prepend_to_path(Path(sys.executable).parent)
        return True
    if FETCHED.exists() and not prefers_system():
        _prepend_to_path(FETCHED / "bin")
        os.environ[CLIENT_PYTHON] = str(FETCHED / "bin/python3")
        return True
    return False


def activate(bindings: Path) -> None:
    """Use a bundled client, or else the system's, whose modules are linked into `bindings`."""
    if not use_bundled():
        link_bindings(bindings)
        paths = os.environ.get("PYTHONPATH"), str(bindings)
        os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
        sys.path.insert(0, str(bindings))


def limitations(home: Path) -> Iterator[str]:
    """Say in sentences what the active client cannot do. The server starts all the same."""
    yield from missing_packages()
    version = _version()
    if not version and (program := shutil.which("rados")):
        yield (
            f"`{program} --version` gives no version, so this Ceph client may be broken, or too "
            "old for a new cluster. Calamari's archive has its own: docs/serve.md"
        )
    if version and not has_new_cephx(numbers(version)):
        yield (
            f"The client of Ceph {version} cannot read keys of the type aes256k, so it cannot "
            "connect to a cluster that was created with Ceph 19.2.6, 20.2.4 or later. Calamari's "
            "archive can: docs/serve.md"
        )
    if not confine.may_open_data():
        yield (
            "Images of connected clusters cannot be copied, flattened, shrunk, rolled back or "
            "compared, because this kernel or container does not offer Landlock: docs/security.md"
        )
    elif reason := _why_unconfined(home):
        yield f"Ceph's programs can read this server's secrets, because {reason}: docs/security.md"


def missing_packages() -> Iterator[str]:
    """Say for each missing package what fails, and how to install it."""
    lacking = [
        (f"The program {name} is missing, so some pages fail", package)
        for name, package in CLIENT_PROGRAMS.items()
        if not shutil.which(name)
    ]
    if not (_is_archive() or os.environ.get(CLIENT_PYTHON) or _installed("rados.*.so")):
        lacking.insert(0, ("No cluster can be connected without librados", "python3-rados"))
    if not ctypes.util.find_library("cairo"):
        lacking.append(("Graphite's pictures need cairo, but the UI's graphs do not", "libcairo2"))
    for effect, package in lacking:
        yield f"{effect}: {install_command(package)}"
    if not shutil.which("rados"):
        yield (
            "A distribution's client may be too old for a new cluster. Calamari's archive has its "
            "own: docs/serve.md"
        )


def _why_unconfined(home: Path) -> str | None:
    if not confine.kernel_has_landlock():
        return "this kernel or container does not offer Landlock"
    program = shutil.which("rbd")
    for path in confine.readable_paths(program) if program else ():
        if home.is_relative_to(os.path.realpath(path)):
            return f"they may read all of {path}"
    return None


def _is_archive() -> bool:
    return Path(sys.prefix, "libexec/rados").exists()


def _version() -> str | None:
    try:
        said = subprocess.check_output(["rados", "--version"], text=True, timeout=60)
    except (OSError, subprocess.SubprocessError):
        return None
    # A wrapper may print other numbers first, such as the tag of its container image
    _, _, rest = said.partition("ceph version ")
    return version_in(rest)


def _prepend_to_path(directory: Path) -> None:
    os.environ["PATH"] = f"{directory}{os.pathsep}{os.environ.get('PATH', os.defpath)}"
