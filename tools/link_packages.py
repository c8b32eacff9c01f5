"""Tell the virtual environment where the project's packages and the system's Ceph bindings are.

Run with the virtual environment's own python. Three things end up in it:
- `lib/ceph-bindings/`: links to the system's rados bindings and ceph_argparse.py. They are not
  on PyPI, and putting all of Debian's dist-packages on the path would shadow our locked versions.
  With the argument `serve`, `server`, `package` or `test-fast` they may be missing, or installed later.
- `calamari.pth` in site-packages, naming that directory and the roots of our packages.
- `bin/calamari-ctl` and `bin/calamari`.

It also packs the environment's Diamond for the hosts (pack_diamond.py).
"""

from __future__ import annotations

import site
import sys
import sysconfig
from pathlib import Path

import pack_diamond

REPOSITORY = Path(__file__).resolve().parent.parent
DIST_PACKAGES = Path("/usr/lib/python3/dist-packages")
PACKAGE_ROOTS = ("api", "client", "rest-api", "webapp", "cthulhu", "minion", "demo")

PROGRAMS = {"calamari-ctl": "calamari_ctl.main", "calamari": "calamari_client.__main__"}
LAUNCHER = """\
#!{python}
import sys

from {module} import main

sys.exit(main())
"""


def find_binding(name: str) -> Path:
    """Return where the system has this file, or else where Debian would install it."""
    for directory in (DIST_PACKAGES, *site.getsitepackages([sys.base_prefix])):
        if Path(directory, name).exists():
            return Path(directory, name)
    return DIST_PACKAGES / name


def link_bindings(directory: Path, required: bool) -> None:
    """Fill `directory` with links to Ceph's bindings; SystemExit if required ones are missing."""
    suffix = sysconfig.get_config_var("EXT_SUFFIX")
    wanted = [find_binding(name) for name in ("ceph_argparse.py", f"rados{suffix}", f"rbd{suffix}")]
    if required and not all(path.exists() for path in wanted[:2]):
        sys.exit(
            "Debian's python3-rados and python3-ceph-argparse are needed: apt-get install them"
        )
    # For `make serve`, which compiles nothing. A python-ldap in the environment takes precedence.
    wanted += map(
        find_binding, ("ldap", f"_ldap{suffix}", "ldapurl.py", "ldif.py", "pyasn1_modules")
    )
    directory.mkdir(parents=True, exist_ok=True)
    for target in wanted:
        link = directory / target.name
        if not (link.is_symlink() and link.readlink() == target):
            link.unlink(missing_ok=True)
            link.symlink_to(target)


def write(path: Path, text: str, mode: int) -> None:
    """Only when it differs: a starting process must not find an empty file."""
    if not path.exists() or path.read_text() != text:
        path.write_text(text)
        path.chmod(mode)


def main(kind: str) -> None:
    if sys.prefix == sys.base_prefix:
        sys.exit("run this with the virtual environment's python")
    bindings = Path(sys.prefix) / "lib" / "ceph-bindings"
    link_bindings(bindings, required=kind not in ("cli", "serve", "server", "package", "test-fast"))
    roots = [bindings, *(REPOSITORY / root for root in PACKAGE_ROOTS)]
    pth = Path(sysconfig.get_path("purelib")) / "calamari.pth"
    write(pth, "".join(f"{root}\n" for root in roots), 0o644)
    for program, module in PROGRAMS.items():
        launcher = LAUNCHER.format(python=sys.executable, module=module)
        write(Path(sys.prefix) / "bin" / program, launcher, 0o755)
    pack_diamond.pack(pack_diamond.ARCHIVE, [Path(sys.prefix)])


if __name__ == "__main__":
    main(sys.argv[1] if len(sys.argv) > 1 else "run")
