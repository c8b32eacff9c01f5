"""A client writes to a mirrored image, its cluster dies, and the copy is promoted."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime

from tests.fixtures.stack import Stack

PATIENCE = 300
RECORD = 512
WRITE = f"""
import itertools, sys, time, rados, rbd
with rados.Rados(conffile=sys.argv[1]) as cluster, cluster.open_ioctx(sys.argv[2]) as pool:
    image = rbd.Image(pool, "disk")
    for number in itertools.count():
        image.write(str(number).ljust({RECORD}).encode(), number * {RECORD})
        image.flush()
        print(time.time(), flush=True)
        time.sleep(0.25)
"""


@dataclass
class Site:
    """A cluster with the pool. `entrance` runs a command where its clients are."""

    stack: Stack
    fsid: str
    pool: str
    conf: str
    entrance: Sequence[str] = ()
    python: str = "/usr/bin/python3"
    image: str = "disk"

    def path(self, rest: str = "") -> str:
        return f"cluster/{self.fsid}/rbd_image/{self.pool}/{self.image}{rest}"

    def mirroring(self) -> dict:
        return self.stack.admin.get(self.path()).json().get("mirroring") or {}

    def copy_time(self) -> float:
        shown = self.mirroring().get("copy_time")
        return datetime.fromisoformat(shown).timestamp() if shown else 0

    def ctl(self, *words: str, check: bool = True):
        return self.stack.server.ctl("rbd", *words, "--cluster", self.fsid, check=check)

    def rbd(self, *words: str, stdin: str = "") -> str:
        argv = [*self.entrance, "rbd", "-c", self.conf, *words]
        # An export need not be UTF-8: `rbd bench` writes a random byte
        done = subprocess.run(
            argv, input=stdin, capture_output=True, errors="backslashreplace", timeout=120
        )
        assert done.returncode == 0, done.stderr
        return done.stdout


def lose_the_primary(
    east: Site, west: Site, kill: Callable[[], object], meanwhile: Callable[[], object]
) -> None:
    """`kill` ends `east`; `meanwhile` happens between that and the promotion."""
    stack, spec = east.stack, f"{east.pool}/disk"
    east.ctl("create", spec, "--size=4M")
    east.ctl("mirror", "enable", spec, "--every=1m")
    argv = [*east.entrance, east.python, "-c", WRITE, east.conf, east.pool]
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as client:
        try:
            written = [float(client.stdout.readline())]
            for site in (west, east):
                try:
                    stack.wait_for(lambda it=site: it.copy_time() > written[0], PATIENCE, 2)
                finally:
                    print(time.ctime(), site.mirroring(), site.ctl("mirror", "status", spec).stdout)
            print(east.rbd("mirror", "image", "status", spec))
            for site in (west, east):
                assert site.mirroring().items() >= {"interval": 60, "problem": None}.items()
            shown = [east.copy_time(), west.copy_time()]
            kill()
        finally:
            client.kill()
        written += map(float, client.stdout)
    meanwhile()

    loss = stack.admin.get(west.path("/mirror_loss")).json()
    shown += [datetime.fromisoformat(loss["copy_time"]).timestamp(), west.copy_time()]
    assert min(shown) > written[0]
    assert "copy up to " in west.ctl("list").stdout
    refusal = stack.admin.post(west.path("/command/promote"), {"force": True, "max_loss": 0})
    assert (refusal.status_code, refusal.json()["field"]) == (409, "max_loss")
    reply = stack.admin.post(west.path("/command/promote"), {"force": True, "max_loss": 3600})
    request = stack.wait_for_request(reply.json()["request_id"], 150)
    assert not request["error"], request
    assert "by force. Writes since " in request["headline"]

    records = west.rbd("export", "--no-progress", spec, "-").rstrip("\0").split()
    promised = sum(moment < max(shown) for moment in written)
    print(f"{len(written)} written, {promised} promised, {len(records)} kept")
    assert records[:promised] == [str(number) for number in range(promised)]
    schedule = west.rbd("mirror", "snapshot", "schedule", "ls", "-p", west.pool, "--image=disk")
    assert schedule.strip() == "every 1m"
