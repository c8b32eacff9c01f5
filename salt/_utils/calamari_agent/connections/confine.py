"""Keeps a Ceph program on the server from all files but the system's and one connection's.

A cluster's data can name a local file: `rbd` opens the source of an image that is being migrated.
On the server, that could be secret.key or another cluster's keyring. The kernel's Landlock denies
it, and needs no privileges. `python -I -S confine.py DIRECTORY PROGRAM ARGUMENT...` imports
nothing of the agent. Without Landlock, the agent reads and writes no image's data on the server.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import struct
import sys

CREATE_RULESET, ADD_RULE, RESTRICT_SELF = 444, 445, 446
PATH_BENEATH, NO_NEW_PRIVS, ASK_FOR_VERSION = 1, 38, 1
WRITE, READ = 1 << 1, 1 << 2
SYSTEM = ("/usr", "/bin", "/sbin", "/lib", "/lib64", "/sys", "/dev/random", "/dev/urandom")
PRIVATE_IN_ETC = ("calamari", "ceph", "salt")
PARTS_OF_A_PREFIX = ("bin", "lib", "lib64", "libexec")
"""The prefix as a whole stays closed: ~/.local, for example, also holds the server's data."""
MORE_READABLE = "CALAMARI_CEPH_READABLE"
"""This variable names further paths, like PATH. With the value `/`, nothing is confined."""
DATA_WORDS = {
    *("copy", "cp", "export", "export-diff", "import", "import-diff", "merge-diff", "migration"),
    *("flatten", "sparsify", "rollback", "revert", "--allow-shrink", "bench", "bench-write"),
    *("encryption", "persistent-cache", "device", "nbd", "map"),
}
"""With one of these words, `rbd` reads or writes an image's data."""
NO_LANDLOCK = (
    "Calamari does not open the data of images on this server. Its kernel or container offers no "
    "Landlock, so a crafted image could read the server's secrets. Use Linux 5.13 or later with "
    f"Landlock, or agents. If you trust all who can write to the pools, set {MORE_READABLE}=/"
)


def may_open_data() -> bool:
    """Return whether programs can be confined, or the operator has chosen to do without."""
    return os.environ.get(MORE_READABLE) == "/" or kernel_has_landlock()


def command(directory: os.PathLike[str], argv: list[str]) -> list[str]:
    """Return the command line that runs `argv` confined, wherever its program is installed."""
    import shutil

    program = shutil.which(argv[0])
    if program is None or os.environ.get(MORE_READABLE) == "/":
        return argv
    return [sys.executable, "-I", "-S", __file__, os.fspath(directory), program, *argv[1:]]


def kernel_has_landlock() -> bool:
    version = ctypes.CDLL(None).syscall(CREATE_RULESET, None, ctypes.c_size_t(0), ASK_FOR_VERSION)
    return bool(version > 0)


def readable_paths(program: str) -> list[str]:
    """List what a confined program may read besides its connection's directory."""
    program = os.path.realpath(program)
    prefix = os.path.dirname(os.path.dirname(program))
    own = [os.path.join(prefix, part) for part in PARTS_OF_A_PREFIX]
    etc = [f"/etc/{name}" for name in os.listdir("/etc") if name not in PRIVATE_IN_ETC]
    more = filter(None, os.environ.get(MORE_READABLE, "").split(os.pathsep))
    return [*SYSTEM, *etc, program, *own, *more]


def _restrict(readable: list[str]) -> None:
    """Deny this process all other files, or end it."""
    libc = ctypes.CDLL(None, use_errno=True)
    rules = libc.syscall(CREATE_RULESET, struct.pack("Q", READ | WRITE), ctypes.c_size_t(8), 0)
    allowed = dict.fromkeys(readable, READ)
    # Landlock itself closes what /proc shows of other processes' memory and files
    for path, access in (allowed | {"/proc": READ | WRITE, "/dev/null": READ | WRITE}).items():
        with contextlib.suppress(OSError):
            place = os.open(path, os.O_PATH)
            libc.syscall(ADD_RULE, rules, PATH_BENEATH, struct.pack("=Qi", access, place), 0)
            os.close(place)
    if libc.prctl(NO_NEW_PRIVS, 1, 0, 0, 0) or libc.syscall(RESTRICT_SELF, rules, 0):
        sys.exit(f"The program cannot be confined: {os.strerror(ctypes.get_errno())}")
    os.close(rules)


if __name__ == "__main__":
    if kernel_has_landlock():
        _restrict([sys.argv[1], *readable_paths(sys.argv[2])])
    # Not execvp, which imports modules: this Python may be outside of what can be read now
    os.execv(sys.argv[2], sys.argv[2:])
