"""A metrics store with known values, and a scripted cthulhu that knows the objects they are of."""

from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import whisper

from .fake_cthulhu import FSID, FakeCthulhu

STEP = 60
C = f"ceph.cluster.{FSID}"
RPC = f"/v1/cluster/{FSID}"
HOST = "node1.calamari.demo"
H = "servers.node1_calamari_demo"


def now() -> int:
    """The last full minute."""
    return int(time.time()) // STEP * STEP


def write(root: Path, name: str, values: Sequence[float], until: int | None = None) -> None:
    """A series whose last value is of `until`, the last full minute by default."""
    path = root.joinpath(*name.split(".")).with_suffix(".wsp")
    path.parent.mkdir(parents=True, exist_ok=True)
    if not path.exists():
        whisper.create(str(path), [(STEP, 1440), (900, 672)])
    last = now() if until is None else until
    first = last - STEP * (len(values) - 1)
    whisper.update_many(str(path), [(first + STEP * i, v) for i, v in enumerate(values)])


def script(cthulhu: FakeCthulhu, osds: int = 3) -> None:
    """A cluster with a pool, OSDs on one host, a monitor, and maps of them."""
    rows: dict[str, list[dict[str, Any]]] = {
        "pool": [{"id": 1, "name": "rbd"}, {"id": 2, "name": 'odd"\\name'}],
        "osd": [{"id": n, "server": HOST, "up": n != 1, "in": True} for n in range(osds)],
        "server": [{"fqdn": HOST}],
        "mon": [{"name": "a"}],
    }
    keys = {"pool": "id", "osd": "id", "server": "fqdn", "mon": "name"}
    for resource, found in rows.items():
        cthulhu.script("GET", f"{RPC}/{resource}", found, headers={"ETag": f'"{resource}{osds}"'})
        for row in found:
            cthulhu.script("GET", f"{RPC}/{resource}/{row[keys[resource]]}", row)
    for resource in keys:
        missing = f"{RPC}/{resource}/999"
        cthulhu.problem("GET", missing, 404, "not_found", f"Object of type {resource} not found")
    cluster = {
        "id": FSID,
        "name": "ceph",
        "update_time": None,
        "age": 1.5,
        "stale": False,
        "health": "HEALTH_WARN",
        "error": None,
    }
    cthulhu.script("GET", f"/v1/cluster/{FSID}", cluster)
    cthulhu.script("GET", "/v1/cluster", [cluster])
    cthulhu.script("GET", f"/v1/server/{HOST}", rows["server"][0])
    cthulhu.problem("GET", "/v1/server/nobody", 404, "not_found", "Object of type server not found")
    maps: dict[str, Any] = {
        "osd_map": {"nearfull_ratio": 0.8, "full_ratio": 0.95, "osds": []},
        "mds_map": {
            "filesystems": [{"mdsmap": {"info": {"gid_1": {"name": "x"}}}}],
            "standbys": [{"name": "y"}],
        },
        "pg_summary": {"all": {"active+clean": 30, "active+undersized+degraded": 2}},
    }
    for name, content in maps.items():
        cthulhu.script("GET", f"{RPC}/sync_object/{name}", content)
    cthulhu.script("GET", f"{RPC}/prometheus", [])
    status = {
        "version": "1",
        "started": "2026-11-21T20:00:00+00:00",
        "instance": "x",
        "gateway": {"connected": True, "error": None},
        "resources": [],
        "hub": {"longest": 0.2, "longest_at": "", "recent": 0.02, "recent_cpu": 0.01},
    }
    cthulhu.script("GET", "/v1/status", status)
