"""The three files of `calamari-ctl balance plan` for a generated cluster, mapped by osdmaptool."""

from __future__ import annotations

import json
import re
from collections import Counter
from pathlib import Path
from random import Random

from calamari_demo.osd_map import OSD_WEIGHT, Shape, crush_text
from calamari_demo.processes import run

OSD_SIZE = int(OSD_WEIGHT * 2**40)
FULL_RATIO = 0.95


def save(directory: Path, shape: Shape, pg_bits: int, fill: float = 0.55) -> None:
    """One pool with three replicas, and 2 ** `pg_bits` PGs for each OSD, whose sizes differ by 3 %."""
    osd_map, text, crush = directory / "osdmap", directory / "crush.txt", directory / "crush"
    text.write_text("\n".join(crush_text(shape)) + "\n")
    run(["crushtool", "-c", text, "-o", crush])
    bits = ["--pg-bits", str(pg_bits), "--pgp-bits", str(pg_bits), "--with-default-pool"]
    run(["osdmaptool", "--createsimple", str(shape.osds), *bits, "--clobber", osd_map])
    run(["osdmaptool", osd_map, "--import-crush", crush])
    weight = f"0:{OSD_WEIGHT:g}"
    run(["osdmaptool", osd_map, "--mark-up-in", "--adjust-crush-weight", weight, "--save"])
    placed, chance = mapping(osd_map), Random(shape.osds)
    mean = fill * OSD_SIZE * shape.osds / 3 / len(placed)
    sizes = {pgid: round(chance.gauss(mean, 0.03 * mean)) for pgid in placed}
    pgs = [
        {"pgid": pgid, "state": "active+clean", "up": osds, "acting": osds}
        | {"stat_sum": {"num_bytes": sizes[pgid]}}
        for pgid, osds in placed.items()
    ]
    used = bytes_by_osd(placed, sizes)
    nodes = [
        {"id": it, "kb": OSD_SIZE >> 10, "kb_used": used[it] >> 10} for it in range(shape.osds)
    ]
    (directory / "pg_dump.json").write_text(json.dumps({"pg_map": {"pg_stats": pgs}}))
    (directory / "osd_df.json").write_text(json.dumps({"nodes": nodes}))


def mapping(osd_map: Path) -> dict[str, list[int]]:
    text = run(["osdmaptool", osd_map, "--test-map-pgs-dump"], timeout=300).stdout
    return {
        pgid: json.loads(osds) for pgid, osds in re.findall(r"^(\S+)\t(\[.*\])", text, re.MULTILINE)
    }


def bytes_by_osd(placed: dict[str, list[int]], sizes: dict[str, int]) -> Counter[int]:
    used: Counter[int] = Counter()
    for pgid, osds in placed.items():
        used.update(dict.fromkeys(osds, sizes[pgid]))
    return used


def judge(directory: Path, commands: str, shape: Shape) -> tuple[float, int]:
    """The share of the most usable space that these upmap commands reach, and the bytes that they
    move. Raises ValueError if a PG would have two replicas on one host."""
    pgs = json.loads((directory / "pg_dump.json").read_text())["pg_map"]["pg_stats"]
    sizes = {it["pgid"]: it["stat_sum"]["num_bytes"] for it in pgs}
    before = {it["pgid"]: it["up"] for it in pgs}
    after = dict(before)
    for pgid, numbers in re.findall(r"pg-upmap-items (\S+)(.*)", commands):
        ids, after[pgid] = [*map(int, numbers.split())], before[pgid]
        for source, target in zip(ids[::2], ids[1::2], strict=True):
            after[pgid] = [target if osd == source else osd for osd in after[pgid]]
        if len({osd // shape.osds_per_host for osd in after[pgid]}) < len(before[pgid]):
            raise ValueError(f"{pgid} would be on {after[pgid]}")
    used = bytes_by_osd(after, sizes)
    usable, most = (
        FULL_RATIO * OSD_SIZE / it - 1 for it in (max(used.values()), used.total() / shape.osds)
    )
    return usable / most, sum(sizes[pgid] * len({*after[pgid]} - {*before[pgid]}) for pgid in after)
