"""Builds the archive: a runtime with the server's libraries, and Calamari in a clone's layout."""

from __future__ import annotations

import contextlib
import hashlib
import os
import platform
import re
import shutil
import sys
import tempfile
from pathlib import Path

from cthulhu import __version__

from . import contents
from .commands import REPOSITORY, BuildFailed, run, say
from .runtime import FILES, MODULES_DIR, Runtime

PACKAGE_ROOTS = ("api", "client", "rest-api", "webapp", "cthulhu", "minion")
OTHER_SOURCES = ("salt", "conf", "docs", "requirements", "README.md", "CHANGELOG.md", "LICENSE")
UI = "webapp/ui"
DIAMOND_FOR_HOSTS = "salt/calamari/diamond/files/libraries.zip"
PACKAGES = ("libcairo2", "fonts-dejavu-core", "python3-ldap")
LDAP_MODULES = ("ldap", "_ldap.*.so", "ldapurl.py", "ldif.py", "pyasn1_modules")
LEFT_OUT = ("timelib", "apache-libcloud", "virtualenv")
"""Salt uses these only for dates in words, salt-cloud and its states. The first needs a compiler."""
UNUSED = ("bin", "numpy/**/tests", "twisted/**/test", "gevent/tests", "greenlet/tests")
COMMANDS = {"calamari": "calamari_client", "calamari-ctl": "calamari_ctl.main"}


def build(directory: Path) -> Path:
    """Write the archive and its checksum into `directory`. Raises BuildFailed and OSError."""
    directory.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="archive-", dir=directory) as temporary:
        scratch = Path(temporary).resolve()
        top = scratch / f"calamari-{__version__}"
        runtime = Runtime.build(top / "runtime", scratch, PACKAGES)
        say("Adding Calamari and its Python packages")
        _add_python_packages(runtime, scratch)
        _add_cairo_and_ldap(runtime)
        _add_calamari(top, runtime)
        contents.write(top, runtime, REPOSITORY / UI)
        _compile(top, runtime)
        say("Compressing")
        return _pack(top, directory / f"{top.name}-linux-{platform.machine()}.tar.xz")


def _add_python_packages(runtime: Runtime, scratch: Path) -> None:
    modules = runtime.path / MODULES_DIR
    entries = re.split(r"\n(?=\w)", (REPOSITORY / "requirements/run.txt").read_text())
    wanted = [entry for entry in entries if entry.partition("==")[0] not in LEFT_OUT]
    (scratch / "run.txt").write_text("\n".join(wanted))
    _install(runtime, "--requirements", scratch / "run.txt")
    as_is = REPOSITORY / "requirements/as-is.txt"
    old_setups = str(REPOSITORY / "tools/old_setups")
    _install(runtime, "--no-build-isolation", "--requirements", as_is, PYTHONPATH=old_setups)
    # The server runs these as Python files. Their first line names the Python of the build.
    for name in ("salt-master", "carbon-cache.py"):
        source = (modules / "bin" / name).read_text()
        (runtime.path / "bin" / name).write_text(source.partition("\n")[2])
    for name in ("salt", "salt-key"):
        source = (modules / "bin" / name).read_text()
        (runtime.path / "libexec" / name).write_text(source.partition("\n")[2])
        runtime.add_python_script(name, f'-P "$root/libexec/{name}"')
    for pattern in UNUSED:
        for unused in list(modules.glob(pattern)):
            shutil.rmtree(unused, ignore_errors=True)


def _install(runtime: Runtime, *words: str | Path, **variables: str) -> None:
    """Install locked packages for the runtime's Python, from the index that pip would use."""
    with contextlib.suppress(BuildFailed):
        configured = (sys.executable, "-m", "pip", "config", "get", "global.index-url")
        variables["UV_DEFAULT_INDEX"] = os.environ.get("PIP_INDEX_URL") or run(*configured).strip()
    run(
        *(Path(sys.executable).with_name("uv"), "pip", "install", "--quiet", "--system-certs"),
        *("--no-deps", "--require-hashes", "--link-mode=copy", f"--python={sys.executable}"),
        f"--python-version={runtime.python_version}",
        f"--target={runtime.path / MODULES_DIR}",
        *words,
        cwd=REPOSITORY,
        GRAPHITE_NO_PREFIX="True",
        **variables,
    )


def _add_cairo_and_ldap(runtime: Runtime) -> None:
    runtime.add_library("libcairo.so.2")
    for font in ("DejaVuSans.ttf", "DejaVuSans-Bold.ttf"):
        runtime.add(runtime.unpacked.one(f"usr/share/fonts/**/{font}"), f"lib/fonts/{font}")
    shutil.copy(FILES / "fonts.conf", runtime.path / "lib/fonts")
    for module in LDAP_MODULES:
        runtime.add_module(module)


def _add_calamari(top: Path, runtime: Runtime) -> None:
    """Copy only what git knows and what is built, because a clone may also hold somebody's keys."""
    home = top / "calamari"
    tracked = run("git", "ls-files", "-z", *PACKAGE_ROOTS, *OTHER_SOURCES, cwd=REPOSITORY)
    for name in [*filter(None, tracked.split("\0")), DIAMOND_FOR_HOSTS]:
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(REPOSITORY / name, home / name, follow_symlinks=False)
    shutil.copytree(REPOSITORY / UI / "dist", home / UI / "dist")
    modules = runtime.path / MODULES_DIR
    roots = [os.path.relpath(home / root, modules) for root in PACKAGE_ROOTS]
    (modules / "calamari.pth").write_text("\n".join(roots) + "\n")
    (top / "docs").symlink_to("calamari/docs")
    (top / "bin").mkdir()
    for command, module in COMMANDS.items():
        runtime.add_python_script(command, f"-P -m {module}")
        (top / "bin" / command).symlink_to(f"../runtime/bin/{command}")


def _compile(top: Path, runtime: Runtime) -> None:
    """Write the caches that a server cannot write itself if the directory belongs to root."""
    # It ignores the files that do not compile: some packages ship templates and code for Python 2
    script = "import compileall, sys; compileall.compile_dir('.', quiet=2, force=True)"
    run(runtime.python, "-I", "-c", script, cwd=top)
    script = "from twisted import plugin, plugins; plugin.getCache(plugins)"
    run(runtime.python, "-P", "-c", script)
    run(runtime.python, "-P", "-c", "import cairocffi, gevent, ldap, numpy, rados, salt.crypt")


def _pack(top: Path, archive: Path) -> Path:
    """Compress with xz, which far more systems can unpack than zstd. gzip gives 180 MB."""
    packed = top.with_name(archive.name)
    run(
        *("tar", "--create", "--xz", "--sort=name", f"--file={packed}"),
        *("--owner=0", "--group=0", "--numeric-owner", "--mode=u+w,go-w,a+rX", top.name),
        cwd=top.parent,
        XZ_OPT="--lzma2=preset=2,dict=16MiB --threads=0",
    )
    checksum = hashlib.sha256(packed.read_bytes()).hexdigest()
    packed.replace(archive)
    Path(f"{archive}.sha256").write_text(f"{checksum}  {archive.name}\n")
    return archive
