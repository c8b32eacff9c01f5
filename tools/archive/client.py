"""Gives the environment of `make serve` a Ceph client of its own, where Debian's is too old."""

from __future__ import annotations

import fcntl
import os
import shutil

from calamari_ctl.serve import ceph_client

from . import contents, debian
from .commands import BuildFailed, say
from .runtime import Runtime


def provide() -> None:
    """Fetch the client if it is needed. If that fails, the server starts with the system's."""
    if not debian.is_debian() and not os.environ.get(debian.MIRROR_VARIABLE):
        return
    with ceph_client.FETCHED.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if ceph_client.FETCHED.exists() or ceph_client.prefers_system():
            return
        try:
            _fetch()
        except (BuildFailed, OSError) as error:
            say(
                f"Ceph's client could not be fetched. {error}\nThe server goes on with the "
                f"system's client. Set {ceph_client.CHOICE}=system to skip this attempt."
            )


def _fetch() -> None:
    """Build it beside its place, so that an interrupted build is never used."""
    scratch = ceph_client.FETCHED.with_suffix(".new")
    shutil.rmtree(scratch, ignore_errors=True)
    try:
        runtime = Runtime.build(scratch / "runtime", scratch)
        contents.write(runtime.path, runtime)
        runtime.path.rename(ceph_client.FETCHED)
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
