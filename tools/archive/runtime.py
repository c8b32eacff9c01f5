"""Runtime: a relocatable directory with Python, Ceph's client, and all libraries that they load.

    bin/         a script for each program, which starts it with the bundled loader
    libexec/     the programs
    lib/native/  glibc's loader, and the shared libraries
    lib/python3* the standard library, and the modules

The loader gets its search path as an argument, so the machine's own programs never inherit it.
"""

from __future__ import annotations

import re
import shutil
from collections.abc import Sequence
from pathlib import Path

from . import debian
from .commands import BuildFailed, run, say

FILES = Path(__file__).with_name("files")
PROGRAMS = ("ceph-conf", "crushtool", "osdmaptool", "rados", "radosgw-admin", "rbd")
MODULES = ("rados.*.so", "rbd.*.so", "ceph_argparse.py", "ceph_daemon.py", "prettytable", "wcwidth")
LIBRARIES = (
    "libcephfs.so.2",
    # Wheels and the machine's modules for user names ask for these parts of glibc. The machine's
    # own would not fit the bundled libc.
    *("libanl.so.1", "libdl.so.2", "libpthread.so.0", "libresolv.so.2", "librt.so.1"),
    *("libutil.so.1", "libnss_compat.so.2"),
)
"""Those that no bundled program is linked to."""
MODULES_DIR = "lib/python3/dist-packages"
_SCRIPT = """\
#!/bin/sh
here=$0
[ ! -L "$here" ] || here=$(readlink -f -- "$here")
root=${{here%/*}}/..
{command} "$@"
"""
# /usr/lib64 is where RHEL and SUSE have the modules for user and host names, such as that of sssd.
# A client needs none of Ceph's plugins, and CEPH_LIB keeps it from loading the machine's.
# Salt recognizes its jobs by their titles. With the loader's --argv0 none can be set, and without
# SPT_NOENV, Linux shows only the loader's name in place of a long one.
_LOAD = """\
unset PYTHONHOME
export CEPH_LIB="$root/lib/ceph" SPT_NOENV=1
exec "$root/lib/native/{loader}" --inhibit-cache --library-path '$ORIGIN/../lib/native:/usr/lib64' \\
  "$root/libexec/{program}\""""


class Runtime:
    """Its methods raise BuildFailed and OSError."""

    def __init__(self, path: Path, unpacked: debian.Unpacked) -> None:
        self.path = path
        self.python = path / "bin/python3"
        self.unpacked = unpacked
        self.python_version = unpacked.one("usr/bin/python3").resolve().name.removeprefix("python")
        self.packages: set[debian.Package] = set()
        """Those from which a file was taken."""
        self._loader = unpacked.one("usr/lib/*-linux-gnu/ld-linux*")
        self._libraries = self._loader.parent

    @classmethod
    def build(cls, path: Path, scratch: Path, more_packages: Sequence[str] = ()) -> Runtime:
        """Create a runtime in `path`. Files of `more_packages` can then be added to it."""
        say(f"Fetching Ceph's client and its Python from Debian {debian.SUITE}")
        # ceph-base has crushtool and osdmaptool, and base-files the texts of common licences
        wanted = ["ceph-common", "python3", "python3-rados", *more_packages]
        runtime = cls(path, debian.fetch(scratch, wanted, alone=["ceph-base", "base-files"]))
        runtime._add_python()
        runtime._add_ceph()
        return runtime

    def add(self, source: Path, target: str) -> None:
        """Copy an unpacked file or directory, and the libraries that it needs."""
        if source.is_dir():
            for child in sorted(source.iterdir()):
                self.add(child, f"{target}/{child.name}")
        elif source.resolve() in self.unpacked.owners:  # a link may lead to this machine's files
            self._copy(source, target)
            if _is_linked(source):
                self._add_libraries_of(source)

    def add_library(self, name: str) -> None:
        self.add(self.unpacked.one(f"usr/lib/*-linux-gnu/{name}"), f"lib/native/{name}")

    def add_module(self, pattern: str) -> None:
        """Copy a module of Python. Debian may have built it for several versions."""
        tag = "cpython-" + self.python_version.replace(".", "")
        module = self.unpacked.one(f"usr/{MODULES_DIR}/{pattern.replace('*', f'{tag}-*')}")
        self.add(module, f"{MODULES_DIR}/{module.name}")

    def add_python_script(self, name: str, arguments: str) -> None:
        self._write_script(name, f'exec "$root/bin/python3" {arguments}')

    def _add_python(self) -> None:
        library = f"lib/python{self.python_version}"
        self._copy(self._loader, f"lib/native/{self._loader.name}")
        self._add_program("python3", " -s -X utf8")
        self.add(self.unpacked.one(f"usr/{library}"), library)
        shutil.copy(FILES / "sitecustomize.py", self.path / library)

    def _add_ceph(self) -> None:
        for program in PROGRAMS:
            self._add_program(program)
        for module in MODULES:
            self.add_module(module)
        for library in LIBRARIES:
            self.add_library(library)
        self.add(self.unpacked.one("usr/bin/ceph"), "libexec/ceph")
        # It cannot write bytecode while it is confined, so this first run does that
        run(self.python, "-I", self.path / "libexec/ceph", "--version")
        self.add_python_script("ceph", '-I -B "$root/libexec/ceph"')

    def _add_program(self, name: str, options: str = "") -> None:
        self.add(self.unpacked.one(f"usr/bin/{name}"), f"libexec/{name}")
        self._write_script(name, _LOAD.format(loader=self._loader.name, program=name) + options)

    def _add_libraries_of(self, file: Path) -> None:
        search = f"{self._libraries}:{self._libraries}/ceph"
        listed = run(self._loader, "--inhibit-cache", "--library-path", search, "--list", file)
        for name, found in re.findall(r"^\t(lib\S+) => (.+) \(0x", listed, re.MULTILINE):
            if Path(found).resolve() not in self.unpacked.owners:
                raise BuildFailed(f"{file.name} needs {name}, which no fetched package has")
            self._copy(Path(found), f"lib/native/{name}")

    def _copy(self, source: Path, target: str) -> None:
        self.packages.add(self.unpacked.owners[source.resolve()])
        path = self.path / target
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, path)

    def _write_script(self, name: str, command: str) -> None:
        script = self.path / "bin" / name
        script.parent.mkdir(exist_ok=True)
        script.write_text(_SCRIPT.format(command=command))
        script.chmod(0o755)


def _is_linked(file: Path) -> bool:
    with file.open("rb") as content:
        return content.read(4) == b"\x7fELF"
