"""A whole Manager with scripted heartbeats and a scripted clock, since months cannot be awaited."""

from __future__ import annotations

import time

from cthulhu.report.months import Month
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map


class Scripted:
    def __init__(self, directory, monkeypatch) -> None:
        self.month = Month.current()
        self.now = self.month.start + 3600.0
        monkeypatch.setattr(time, "time", lambda: self.now)
        self._directory = directory
        self._epoch = 0
        self.calls = Service(directory)
        self.show()

    @property
    def manager(self):
        return self.calls.manager

    def show(self, state="active+clean", flags="", checks=None, fsid=FSID) -> None:
        self._epoch += 1
        osds = osd_map({"n1": [0, 1, 2]}, epoch=self._epoch, pools={1: "data"})
        osds["pools"][0] |= {"pg_num": 8, "min_size": 2}
        self.calls.cluster_says(
            "n1",
            fsid,
            osd_map=osds | {"flags": flags},
            pg_summary={"epoch": self._epoch, "by_pool": {"1": {state: 8}}, "all": {state: 8}},
            health={"epoch": self._epoch, "status": "HEALTH_OK", "checks": checks or {}},
        )

    def beat(self, seconds: int, **more) -> None:
        """Let this time pass, with a heartbeat every five seconds."""
        for _ in range(seconds // 5):
            self.now += 5
            payload = {"period": 5, "versions": {"pg_summary": self._epoch}, **more}
            self.manager.hooks.dispatch(f"ceph/cluster/{FSID}", {"id": "n1", "data": payload})

    def jump(self, moment: float) -> None:
        self.now = moment
        self.show()

    def row(self, month=None, **query):
        return self.calls.get("report", month=month or self.month, **query)[0]

    def restart(self) -> None:
        self.close()
        self.calls = Service(self._directory)
        self.manager.cluster_table.restore()
        self.manager.hooks.on_restore()

    def close(self) -> None:
        for target in self.manager.notifier.targets():
            self.manager.notifier._stop(target)
        for investigation in self.manager.incidents._open.values():
            investigation.stop()
        self.manager.eventer.flush(5)
        self.manager.store.close()
