"""What a host's report has lost against that of a release, which was made on another machine."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from .replies import lost

OF_THE_MACHINE = ("packages",)
"""Members whose keys differ from one Debian to the next."""
SAME_OF_A_DAEMON = ("fsid", "service", "ours", "state", "ports", "address", "options", "uuid")
SAME_OF_A_DISK = ("available", "osd", "device_id")


def lost_of_report(then: dict[str, Any], now: dict[str, Any]) -> Iterator[str]:
    """Every field is there with its type. What does not depend on the machine has its value."""
    fields = set(_fields(now, "report"))
    yield from (f"{line} is gone" for line in sorted(set(_fields(then, "report")) - fields))
    told, wanted = _values(now), _values(then)
    # The stored host had more disks, and other names for them
    wanted["disks"] = {key: disk for key, disk in wanted["disks"].items() if key != "purged"}
    yield from lost(wanted, told, "report")


def _fields(value: Any, place: str) -> Iterator[str]:
    if isinstance(value, dict):
        for key, item in value.items():
            yield f"{place}.{key}"
            if key not in OF_THE_MACHINE:
                yield from _fields(item, f"{place}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from _fields(item, f"{place}[]")
    elif value is not None:
        kind = "number" if type(value) in (int, float) else type(value).__name__
        yield f"{place} as {kind}"


def _values(report: dict[str, Any]) -> dict[str, Any]:
    uuids = {row.get("uuid") for row in report["daemons"]}

    def use_of(disk: dict[str, Any]) -> str:
        osd = disk.get("osd")
        return "empty" if not osd else f"osd.{osd['id']}" if osd["uuid"] in uuids else "purged"

    return {
        "clusters": {
            fsid: {**cluster, "mgr_module": bool(cluster.get("mgr_module"))}
            for fsid, cluster in report["clusters"].items()
        },
        "daemons": {
            f"{row['type']}.{row['id']}": {key: row.get(key) for key in SAME_OF_A_DAEMON}
            for row in report["daemons"]
        },
        "disks": {
            use_of(disk): {key: disk.get(key) for key in SAME_OF_A_DISK}
            | {key: disk["sys_api"].get(key) for key in ("size", "human_readable_size")}
            # LVM draws the uuid of a volume
            | {"lvs": [{**lv, "block_uuid": ""} for lv in disk["lvs"]]}
            for disk in report["disks"]
        },
    }
