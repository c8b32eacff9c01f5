"""A minimal Debian with the ordinary user ann, and a clone of the last commit in /srv/calamari."""

from __future__ import annotations

import shlex
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import processes
from calamari_demo.salt_conf import REPOSITORY

WITHOUT_DISKS = """
mount -t tmpfs -o mode=755 none /mnt
cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/fd /dev/std* /mnt
mount --bind /mnt /dev
mkdir /dev/shm
mount --bind /var/tmp /dev/shm
mount -t tmpfs none /sys
"""
AS_ANN = (
    "exec prlimit --nproc=2000 setpriv --reuid=ann --regid=ann --clear-groups "
    "env -C /home/ann -u TMPDIR HOME=/home/ann USER=ann LOGNAME=ann"
)


class FreshDebian:
    def __init__(self, suite: str, root: Path) -> None:
        self._entrance = [str(REPOSITORY / "tools/debian/root.sh"), suite, str(root)]

    def as_root(self, script: str) -> None:
        processes.run([*self._entrance, "sh", "-ec", WITHOUT_DISKS + script], timeout=1200)

    def words_for_ann(self, script: str) -> list[str]:
        typed = f"{AS_ANN} sh -ec {shlex.quote(script)}"
        return [*self._entrance, "sh", "-ec", WITHOUT_DISKS + typed]


@contextmanager
def fresh_debian(suite: str, root: Path) -> Iterator[FreshDebian]:
    """apt asks nothing there, starts no service, and installs only what it must."""
    debian = FreshDebian(suite, root)
    source = root / "srv/calamari"
    try:
        debian.as_root("""printf '#!/bin/sh\\nexit 101' >/usr/sbin/policy-rc.d
            chmod +x /usr/sbin/policy-rc.d
            echo 'APT::Get::Assume-Yes "1"; APT::Install-Recommends "0";' >/etc/apt/apt.conf
            apt-get update -qq
            useradd --create-home --uid 4242 ann""")
        # It uses this machine's mirror. If that is a snapshot, the machine accepts an expired index.
        expiry = processes.run(["apt-config", "dump", "Acquire::Check-Valid-Until"]).stdout
        (root / "etc/apt/apt.conf.d/expiry").write_text(expiry)
        clone = ["git", "clone", "-q", "--bare", "--single-branch", f"file://{REPOSITORY}", source]
        processes.run(clone, timeout=600)
        # pip makes a partial clone. From a shallow repository, git then starts processes without end
        assert not (source / "shallow").exists()
        processes.run(["chown", "-R", "4242", source])
        yield debian
    finally:
        shutil.rmtree(root, ignore_errors=True)
