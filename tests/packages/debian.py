"""A fresh Debian with a network of its own. It has no systemd: the units' own command lines are run."""

from __future__ import annotations

import json
import os
import re
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import processes
from calamari_demo.salt_conf import REPOSITORY

SERVER = ("salt-master", "salt-gateway", "calamari-carbon", "cthulhu", "calamari-web")
HOST, PASSWORD, URL = "ceph1.example.com", "a long password", "http://127.0.0.1:8000"


class Debian:
    def __init__(self, suite: str, place: Path, root: Path) -> None:
        self.place, self.root = place, root
        self._enter = [REPOSITORY / "tools/debian/root.sh", suite, root]
        words = ["unshare", "--net", "--uts", "sleep", "infinity"]
        pid = processes.spawn(place, "network", words, log=place / "network.log").pid
        assert processes.wait_until(
            lambda: not os.path.samefile(f"/proc/{pid}/ns/net", "/proc/self/ns/net"), 30
        )
        self.within = ["nsenter", "--net", "--uts", f"--target={pid}"]
        processes.run([*self.within, "sh", "-c", "ip link set lo up && hostname ceph1"])
        self.online(
            f"echo 127.0.1.1 {HOST} ceph1 >>/etc/hosts; apt-get update; apt-get -y install --no-install-recommends curl make"
        )

    def online(self, script: str) -> str:
        """With this machine's network, for packages."""
        return processes.run([*self._enter, "sh", "-ec", script], timeout=1200).stdout

    def run(self, script: str, stdin: str = "") -> str:
        return processes.run([*self.within, *self._enter, "sh", "-ec", script], stdin=stdin).stdout

    def start(self, *units: str) -> None:
        for unit in units:
            files = (
                self.root / place / f"systemd/system/{unit}.service" for place in ("etc", "usr/lib")
            )
            said = dict(
                re.findall(r"^(\w+)=(.*)", next(filter(Path.exists, files)).read_text(), re.M)
            )
            user = said.get("User", "root")
            line = f"setpriv --reuid {user} --regid {said.get('Group', user)} --init-groups env {said.get('Environment', '')}"
            line += f" HOME=$(getent passwd {user} | cut -d: -f6) {said['ExecStart']}"
            words = [*self.within, *self._enter, "sh", "-c", f"exec {line}"]
            processes.spawn(self.place, unit, words, log=self.place / f"{unit}.log")

    def stop(self, *units: str) -> None:
        processes.end(self.place, units)

    def api(self, path: str, body=None):
        """None for what is not there yet."""
        words = "--json @- -H \"X-XSRF-TOKEN: $(awk '/XSRF/ {print $7}' /tmp/jar)\"" if body else ""
        said = self.run(
            f"curl -s -w %{{http_code}} -b /tmp/jar -c /tmp/jar {words} {URL}/api/v2/{path} || true",
            json.dumps(body),
        )
        assert said[-3:] not in ("400", "403", "409", "500"), said
        return json.loads(said[:-3] or "{}") if said[-3] == "2" else None

    def wait_for(self, what, timeout: float = 180) -> None:
        assert processes.wait_until(what, timeout, 0.5), "\n".join(
            f"{log.name}: {log.read_text()[-300:]}" for log in self.place.glob("*.log")
        )

    def initialize(self) -> None:
        self.run(f"calamari-ctl initialize --admin-username admin --admin-password '{PASSWORD}'")
        self.start(*SERVER)
        self.wait_for(self.serves)
        self.api("auth/login")
        assert self.api("auth/login", {"username": "admin", "password": PASSWORD}) is not None

    def serves(self) -> bool:
        """The bootstrap script needs the web process, cthulhu, the gateway and salt-master."""
        return bool(self.run(f"curl -sf {URL}/bootstrap || true"))

    def join(self) -> None:
        """It becomes a host of its own server. With a --root the script does not ask systemd to start."""
        self.run(f"curl -fsS {URL}/bootstrap >/tmp/bootstrap")
        self.online(f"python3 /tmp/bootstrap --root /. --id {HOST}")
        (self.root / "etc/salt/minion.d/test.conf").write_text(
            "calamari: {restart_command: [touch, /tmp/restart]}"
        )
        self.start("salt-minion")
        self.wait_for(lambda: self.api(f"key/{HOST}"))
        self.run(
            f"calamari-ctl key accept {HOST} --fingerprint $(salt-call --local key.finger | tail -1)"
        )
        self.restart_the_minion_when_asked()

    def restart_the_minion_when_asked(self) -> None:
        self.wait_for((self.root / "tmp/restart").exists)
        self.stop("salt-minion")
        (self.root / "tmp/restart").unlink()
        self.start("salt-minion")


@contextmanager
def debian(suite: str, place: Path) -> Iterator[Debian]:
    root = Path(tempfile.mkdtemp(prefix="cal-", dir="/var/tmp"))
    place.mkdir()
    try:
        yield Debian(suite, place, root / suite)
    finally:
        processes.sweep(place)
        shutil.rmtree(root)
