"""One simulated host, and the faults that can be injected into it."""

from __future__ import annotations

import contextlib
import os
import signal
import stat
import subprocess
import sys
from pathlib import Path

from calamari_demo import processes
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.rack import disks, init
from calamari_demo.rack.switch import BRIDGE, NETWORK, Switch
from calamari_demo.salt_conf import REPOSITORY
from calamari_demo.salt_master import program_argv

DOMAIN = "rack.demo"
ETC_SALT = Path("/etc/salt")
RESTART_MINION = ("kill", "-USR1", "1")
KILL_MINION = ("kill", "-USR2", "1")
# Drops the capabilities that reach beyond the host: to the machine's disks, kernel and clock
LIMITS = ("setpriv", "--bounding-set", "-mknod,-sys_module,-sys_time")


class RackHost:
    """Host `number` (from 1) of the rack in `directory`. It is off until `boot`.

    `salt_dir` is its /etc/salt. All state is in `directory`, so any process may create this object.
    """

    def __init__(self, directory: Path, number: int, switch: Switch) -> None:
        self.name = f"n{number}"
        self.fqdn = f"{self.name}.{DOMAIN}"
        self.address = f"{NETWORK}.{number}"
        self.home = directory / self.name
        self.salt_dir = directory / "salt" / self.name
        self.console = self.home / "console.log"
        self._directory = directory
        self._switch = switch

    # -- power -----------------------------------------------------------------------------------

    def boot(self) -> None:
        """On return commands can be run on it, and its salt-minion is starting. DemoError."""
        self._switch.unplug(self.name)
        argv = ["unshare", "--net", "--uts", "--mount", "--pid", "--fork", "--kill-child"]
        argv += [*self._environment(), sys.executable, "-I", "-S", init.__file__]
        argv += ["--name", self.name, "--address", self.address]
        argv += ["--switch", self._switch.namespace, "--bridge", BRIDGE]
        argv += ["--home", str(self.home), "--salt", str(self.salt_dir)]
        argv += ["--visible", str(REPOSITORY), sys.prefix, sys.base_prefix]
        argv += ["--", *LIMITS, *program_argv("salt-minion", ETC_SALT)]
        starter = processes.spawn(self._directory, self.name, argv, log=self.console)
        up = Path(f"/proc/{starter.pid}/root", init.BOOTED)
        processes.wait_until(lambda: starter.poll() is not None or up.exists(), 20, 0.01)
        if not up.exists():
            raise DemoError(f"{self.name} did not boot: {self.console.read_text()[-600:].strip()}")
        for path in self.disks:
            self._show(path)
        self.start_minion()

    @property
    def is_on(self) -> bool:
        return processes.pid_of(self._directory, self.name) is not None

    def power_off(self) -> None:
        """Cut the power: all processes die, and no peer is notified. DemoError: it is off."""
        space = self._processes()
        self._switch.unplug(self.name)
        self._signal(signal.SIGKILL)
        if not processes.wait_until(lambda: not any(map(processes.is_alive, _within(space))), 20):
            raise DemoError(f"{self.name} did not power off")
        processes.end(self._directory, [self.name])

    def freeze(self) -> None:
        """Stop every process where it is; the kernel still answers for them on the network."""
        self._signal(signal.SIGSTOP)

    def thaw(self) -> None:
        self._signal(signal.SIGCONT)

    def _signal(self, number: int) -> None:
        """Send a signal to every process on the host, also to those that appear meanwhile."""
        space = self._processes()
        signalled: set[int] = set()
        while new := _within(space) - signalled:
            for pid in new:
                processes.send(pid, number)
            signalled |= new
        # Each command of `run` has a parent outside the namespace, which stops when it stops
        for process in processes.find(self._directory):
            if process.name == self.name:
                processes.send(process.pid, number)

    def _processes(self) -> str:
        """The host's PID namespace."""
        return os.readlink(f"/proc/{self._starter()}/ns/pid_for_children")

    def _starter(self) -> int:
        """The process that holds the host's namespaces and waits for its init."""
        pid = processes.pid_of(self._directory, self.name)
        if pid is None:
            raise DemoError(f"{self.name} is off")
        return pid

    # -- network ---------------------------------------------------------------------------------

    def cut(self) -> None:
        """Take the host's network link down; packets are dropped silently."""
        self._switch.turn(self.name, "down")

    def mend(self) -> None:
        self._switch.turn(self.name, "up")

    @property
    def connections(self) -> Path:
        """The kernel's table of its TCP connections. DemoError: it is off."""
        return Path(f"/proc/{self._starter()}/net/tcp")

    # -- programs --------------------------------------------------------------------------------

    def entrance(self, *, terminal: str | None = None) -> list[str]:
        """The prefix that runs a command on the host as root. DemoError: it is off."""
        pid = self._starter()
        spaces = ["--net", "--uts", "--mount", f"--pid=/proc/{pid}/ns/pid_for_children"]
        limits = [*LIMITS, "--pdeathsig", "KILL"]
        given = [f"TERM={terminal}"] if terminal else []
        return ["nsenter", f"--target={pid}", *spaces, *limits, *self._environment(), *given]

    def run(
        self, *words: str, check: bool = True, timeout: float = 60, stdin: str = ""
    ) -> subprocess.CompletedProcess[str]:
        """Run a command as root; CommandFailed when it fails (with `check`) or times out."""
        done = processes.run(
            [*self.entrance(), *words],
            check=False,
            timeout=timeout,
            stdin=stdin,
            environment=processes.marks(self._directory, self.name),
        )
        if check and done.returncode:
            output = done.stderr or done.stdout
            raise CommandFailed(f"{self.name}: {' '.join(words)}", done.returncode, output)
        return done

    def start_minion(self) -> None:
        """Start or restart salt-minion."""
        self.run(*RESTART_MINION)

    def kill_minion(self) -> None:
        """Kill salt-minion; it stays down until `start_minion` or the next boot."""
        self.run(*KILL_MINION)

    def _environment(self) -> list[str]:
        """An `env` prefix for a clean environment that keeps only the process marks."""
        path = f"/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:{sys.prefix}/bin"
        variables = {
            "PATH": path,
            "HOME": "/root",
            "LANG": "C.UTF-8",
            "CEPH_VOLUME_ALLOW_LOOP_DEVICES": "1",
            "SPT_NOENV": "1",
            **processes.marks(self._directory, self.name),
        }
        return ["env", "-i", *(f"{name}={value}" for name, value in variables.items())]

    # -- disks -----------------------------------------------------------------------------------

    @property
    def disks(self) -> list[str]:
        """Its disks as it sees them, such as `/dev/loop7`, even while it is off."""
        files = (self.home / "disks").glob("loop*")
        numbers = sorted(int(file.name.removeprefix("loop")) for file in files)
        return [f"/dev/loop{number}" for number in numbers]

    def add_disk(self) -> str:
        """Plug in one more disk, empty, and return its path."""
        path = f"/dev/{disks.plug_in(self._directory, self.home / 'disks').name}"
        if self.is_on:
            self._show(path)
        return path

    def pull_disk(self, path: str) -> None:
        """Remove a disk: its daemon gets I/O errors, and the host no longer lists it. DemoError."""
        if path not in self.disks:
            raise DemoError(f"{self.name} has no disk {path}; it has {', '.join(self.disks)}")
        disks.pull_out(self._directory, self.home / "disks" / Path(path).name)
        if self.is_on:
            for place in self._places(path):
                place.unlink()

    def _show(self, path: str) -> None:
        """Create a disk's device node and sysfs entries on the running host."""
        node, *entries = self._places(path)
        number = int(node.name.removeprefix("loop"))
        os.mknod(node, stat.S_IFBLK | 0o660, os.makedev(disks.LOOP_MAJOR, number))
        for entry in entries:
            entry.symlink_to(f"/sys/devices/virtual/block/{node.name}")

    def _places(self, path: str) -> tuple[Path, Path, Path]:
        """Return the machine's paths of a disk's device node and of its two entries in sysfs."""
        root, name = Path(f"/proc/{self._starter()}/root"), Path(path).name
        numbers = f"{disks.LOOP_MAJOR}:{name.removeprefix('loop')}"
        return root / "dev" / name, root / "sys/block" / name, root / "sys/dev/block" / numbers


def _within(space: str) -> set[int]:
    """The machine's ids of all processes in a PID namespace."""
    found = set()
    for entry in Path("/proc").iterdir():
        with contextlib.suppress(OSError):  # it has gone
            if entry.name.isdigit() and os.readlink(entry / "ns/pid") == space:
                found.add(int(entry.name))
    return found
