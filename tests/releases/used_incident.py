"""An ended incident with its evidence, on the demo of a release."""

from __future__ import annotations

from typing import Any

from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster

from .replies import Replies
from .used_server import UsedServer, done, wait

STORED = "signs", "suspects", "damaged", "notes", "closed_by"
"""Its times are stored as epoch seconds, and so are not moved to the present."""


def pause_and_close(used: UsedServer) -> None:
    def explained() -> list[int]:
        rows = used.otto.rows(used.path("incident"))
        return [it["id"] for it in rows if "flag:pause" in [each["id"] for each in it["suspects"]]]

    ceph = CephCluster.open(used.directory / "ceph")
    ceph.command("osd set", key="pause")
    used.secrets["incident"] = number = wait("an incident has a suspect", explained)[0]
    ceph.command("osd unset", key="pause")
    assert used.otto.post(used.path(f"incident/{number}/close")).status_code == 204


def replies(client: ApiClient, facts: dict[str, Any]) -> Replies:
    def get(path: str) -> Any:
        return done(client.get(path.replace("{fsid}", facts["fsid"])))

    path = f"cluster/{{fsid}}/incident/{facts['incident']}"
    row = get(path)
    parts = (f"{path}/{it}" for it in ("timeline", "evidence", "graphs"))
    return {path: {name: row[name] for name in STORED}, **{it: get(it) for it in parts}}
