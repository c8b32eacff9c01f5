"""A Debian under its own systemd, in systemd-nspawn. It has no device-mapper and no udevd."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import uuid
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.ceph_bootstrap import MGR_MODULES, hide_bcrypt
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.rack import disks as loops
from calamari_demo.rack.switch import Switch
from calamari_demo.salt_conf import REPOSITORY
from calamari_demo.waiting import wait_while_progressing

from . import cgroups

HERE = Path(__file__).parent
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"
FSTAB = """\
/run/disks /sys/block none bind
/run/disks /sys/class/block none bind
"""
"""The guest lists its own disks only."""


def unmet_prerequisite() -> str | None:
    """Why this machine cannot boot a guest, with the cure; None if it can."""
    if os.geteuid() != 0:
        return "A guest with systemd needs root: run this as root"
    if "ID=debian" not in Path("/etc/os-release").read_text().splitlines():
        return "A guest with systemd runs this machine's Python environment: that needs Debian"
    programs = {"systemd-nspawn": "systemd-container", "mmdebstrap": "mmdebstrap", "ip": "iproute2"}
    if missing := [package for program, package in programs.items() if not shutil.which(program)]:
        return f"A guest with systemd needs {', '.join(missing)}: run tools/install.sh test"
    if not loops.LOOP_CONTROL.exists():
        return f"A guest with systemd needs loop devices: there is no {loops.LOOP_CONTROL}"
    if "overlay" not in Path("/proc/filesystems").read_text():
        return "A guest with systemd needs overlay file systems, which this kernel does not have"
    trial = [
        "unshare",
        "--net",
        "--uts",
        "--mount",
        "--pid",
        "--cgroup",
        "-f",
        "--mount-proc",
        "true",
    ]
    if (done := processes.run(trial, check=False)).returncode:
        return f"A guest with systemd needs namespaces, which are forbidden: {done.stderr.strip()}"
    if not (REPOSITORY / "setup.cfg").stat().st_mode & 0o004:
        return f"The guest's user calamari cannot read the checkout: chmod -R a+rX {REPOSITORY}"
    return cgroups.unmet_prerequisite()


def image(*packages: str) -> Path:
    """A root with these packages, by default systemd and Ceph; built unless it is cached."""
    return Path(processes.run([HERE / "image.sh", *packages], timeout=1800).stdout.strip())


class Guest:
    """The image stays as it is: what the guest writes is in `home`, and survives its restarts. The
    checkout is its /opt/calamari, in the same way."""

    def __init__(
        self, home: Path, root: Path, cgroup: Path, fqdn: str, network: str, address: str
    ) -> None:
        self.home, self.fqdn, self.network, self.address = home, fqdn, network, address
        self.name = fqdn.partition(".")[0]
        self.disks: list[str] = []
        self.nspawn_options: list[str] = []
        """More options of systemd-nspawn, from the next boot on."""
        self.nspawn_environment: list[str] = []
        """Its variables, as NAME=VALUE."""
        self._image, self._cgroup = root, cgroup
        self._init: int | None = None
        for name, text in {
            "hostname": f"{self.name}\n",
            "hosts": f"127.0.0.1 localhost\n{address} {fqdn} {self.name}\n",
            "machine-id": f"{uuid.uuid4().hex}\n",
            "resolv.conf": "",
            "fstab": FSTAB,
        }.items():
            words = ["install", "-D", "-m", "644", "/dev/stdin", home / "upper/etc" / name]
            processes.run(words, stdin=text)
        hide_bcrypt(home / "upper" / MGR_MODULES.relative_to("/"))

    def add_disk(self) -> str:
        """An empty loop device, which the guest has from its next boot on."""
        self.disks.append(f"/dev/{loops.plug_in(self.home, self.home / 'disks').name}")
        return self.disks[-1]

    def boot(self) -> None:
        """On return systemd takes commands; its units may still be starting."""
        words = ["nsenter", f"--net={self.network}", "env", "-i", f"PATH={PATH}"]
        words += self.nspawn_environment
        words += ["unshare", "--mount", HERE / "boot.sh", self.home, self._image, REPOSITORY]
        words += [self._cgroup, f"--machine={self.name}", *self.nspawn_options]
        console = self.home / "console.log"
        self._nspawn = processes.spawn(self.home, "nspawn", words, log=console)

        def missing() -> str | None:
            if self._nspawn.poll() is not None:
                raise DemoError(f"{self.name} does not boot: {console.read_text()[-1500:]}")
            self._init = cgroups.init_of(self._cgroup)
            if self._init is None:
                return "systemd has not started"
            done = self.run("systemctl", "is-active", "basic.target", check=False)
            return f"basic.target: {done.stdout}{done.stderr}" if done.returncode else None

        self.wait_for(missing)

    def shut_down(self) -> None:
        """As `systemctl poweroff` does."""
        self._nspawn.send_signal(signal.SIGTERM)
        self.wait_for(lambda: None if self._nspawn.poll() is not None else "it still runs", 240)
        self.power_off()

    def power_off(self) -> None:
        """Kill all its processes at once."""
        cgroups.empty(self._cgroup)
        self._nspawn.wait()
        self._init = None

    def path(self, path: str) -> Path:
        """A file of the running guest. Absolute symbolic links lead out of the guest."""
        return Path(f"/proc/{self._init}/root", path.lstrip("/"))

    def run(
        self, *words: str, check: bool = True, timeout: float = 600, stdin: str = ""
    ) -> subprocess.CompletedProcess[str]:
        """Run a program in the guest as root. CommandFailed if it fails (with `check`)."""
        assert self._init, f"{self.name} is off"
        entrance = [*cgroups.entrance(self._cgroup), "nsenter", f"--target={self._init}"]
        entrance += ["-m", "-u", "-i", "-n", "-p", "-C", "-r", "-w"]
        entrance += ["setpriv", "--bounding-set", "-mknod,-sys_module,-sys_time,-sys_rawio"]
        entrance += ["env", "-i", f"PATH={PATH}", "HOME=/root", "LANG=C.UTF-8"]
        done = processes.run([*entrance, *words], check=False, timeout=timeout, stdin=stdin)
        if check and done.returncode:
            said = done.stdout + done.stderr
            raise CommandFailed(f"{self.name}: {' '.join(words)}", done.returncode, said)
        return done

    def shell(self, script: str, stdin: str = "") -> str:
        """The output of a script, which stops at the first error."""
        return self.run("bash", "-euo", "pipefail", "-c", script, stdin=stdin).stdout

    def cpu_seconds(self) -> float:
        """What the guest has used, over all its boots."""
        return cgroups.cpu_seconds(self._cgroup)

    def wait_for(self, missing: Callable[[], str | None], patience: float = 180) -> None:
        """Ask until nothing is missing. Fails when the answer has not changed for `patience` seconds,
        which are stretched by the machine's load."""
        stretched = patience * max(1, os.getloadavg()[0] / (os.cpu_count() or 1) / 2)
        if what := wait_while_progressing(missing, stretched, 0.5):
            raise DemoError(f"{self.name}: {what}\n{self.journal()}")

    def journal(self) -> str:
        if self._init is None:
            return (self.home / "console.log").read_text()[-3000:]
        return self.run("journalctl", "-b", "-n", "80", "--no-pager", check=False).stdout


@contextmanager
def guest(
    home: Path,
    *,
    fqdn: str = "ceph1.example.com",
    packages: Sequence[str] = (),
    network: tuple[str, str] | None = None,
) -> Iterator[Guest]:
    """A guest that is off, in `home` from `new_path`; skips the test if this machine cannot have one.

    `network` is the path of a network namespace without a way out, and an address there. Without it the
    guest gets a namespace of its own.
    """
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    root = image(*packages)
    home.mkdir(parents=True)
    try:
        if network is None:
            switch = Switch(home)
            switch.start()
            network = (switch.namespace, switch.address)
        with cgroups.subtree() as cgroup:
            yield Guest(home, root, cgroup, fqdn, *network)
    finally:
        processes.sweep(home)
        shutil.rmtree(home, ignore_errors=True)
