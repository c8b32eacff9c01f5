"""Asks crushtool and osdmaptool of Ceph 20 about a generated cluster, and lets the model read it.

Only the sizes of PGs and OSDs, and the states of the PGs, are made up.
"""

from __future__ import annotations

import json
import re
import struct
import subprocess
import zlib
from collections import Counter
from dataclasses import dataclass, replace
from functools import cache, cached_property
from pathlib import Path
from random import Random

from cthulhu.movement.messages import Changes, Reading

from .any_cluster import NONE, Generated, upmaps_for
from .osd_map_file import ERASURE, EXISTS, ONE, REPLICATED, UP, OsdMap

CEPH = Path("/var/cache/calamari/forky")
OSD_SIZE = 2**40
OPTIONS = {
    "mon_osd_min_in_ratio": "0.75",
    "mon_osd_min_up_ratio": "0.3",
    "mon_osd_down_out_interval": "600",
    "mon_osd_down_out_subtree_limit": "rack",
}
UNIFORM, LIST, TREE, STRAW, STRAW2 = range(1, 6)
_MAPPING = re.compile(r"^(\d+\.[0-9a-f]+) raw \((\[.*?\]).*? up \((\[.*?\])", re.MULTILINE)


class Crashed(Exception):
    """One of Ceph's programs has ended by a signal."""


@cache
def _loader() -> list[str]:
    if not (CEPH / "suite").exists():
        subprocess.run(
            [Path(__file__).parents[2] / "tools/newer-ceph.sh", "forky", CEPH], check=True
        )
    (libraries,) = (CEPH / "root/usr/lib").glob("*-linux-gnu")
    (loader,) = libraries.glob("ld-linux*.so.*")
    return [str(loader), "--library-path", f"{libraries}:{libraries}/ceph"]


def run(program: str, *words: object) -> str:
    """With the libraries beside it, which needs no mount."""
    command = [*_loader(), CEPH / "root/usr/bin" / program, *map(str, words)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode < 0:
        raise Crashed(program, words, done.stderr[:2000])
    assert done.returncode == 0, (program, words, done.stderr[-2000:])
    return done.stdout


@dataclass(frozen=True)
class Judged:
    """An OSD map after the monitors' cleanup of its upmaps, and where Ceph then puts each PG."""

    directory: Path
    osd_map: OsdMap
    raw: dict[str, list[int]]
    up: dict[str, list[int]]

    @classmethod
    def of(cls, directory: Path, osd_map: OsdMap) -> Judged:
        """The monitors clean up at each epoch, and may drop what they have shortened before."""
        file = directory / "osdmap"
        file.write_bytes(osd_map.encoded())
        said = run("osdmaptool", file, "--upmap-cleanup", "-", "--test-map-pgs-dump-all")
        items, wholes = dict(osd_map.items), dict(osd_map.wholes)
        primaries, is_shortened = dict(osd_map.primaries), False
        for command, pgid, rest in re.findall(r"^ceph osd (\S+) (\S+)(.*)", said, re.MULTILINE):
            if command == "pg-upmap-items":
                osds = [int(osd) for osd in rest.split()]
                items[pgid], is_shortened = list(zip(osds[::2], osds[1::2], strict=True)), True
            else:
                tables = {"-items": items, "": wholes, "-primary": primaries}
                del tables[command.removeprefix("rm-pg-upmap")][pgid]
        left = replace(osd_map, items=items, wholes=wholes, primaries=primaries)
        if is_shortened:
            return cls.of(directory, left)
        found = _MAPPING.findall(said)
        raw, up = ({each[0]: json.loads(each[column]) for each in found} for column in (1, 2))
        return cls(directory, left, raw, up)

    def after(self, **changes: object) -> Judged:
        return Judged.of(self.directory, replace(self.osd_map, **changes))

    def with_all_up(self) -> Judged:
        """Where the PGs are mapped, even to OSDs that are down but in."""
        osds = [
            replace(osd, state=osd.state | UP) if osd.reweight else osd for osd in self.osd_map.osds
        ]
        return self if osds == self.osd_map.osds else self.after(osds=osds)

    def without(self, lost: set[int]) -> Judged:
        osds = [
            replace(osd, reweight=0, state=osd.state & ~UP) if number in lost else osd
            for number, osd in enumerate(self.osd_map.osds)
        ]
        return self.after(osds=osds)

    def changed(self, changes: Changes) -> Judged:
        crush = self.osd_map.crush
        if changes.crush_weights:
            file = self.directory / "changed"
            file.write_bytes(crush)
            for osd, weight in changes.crush_weights.items():
                run(
                    "crushtool",
                    "-i",
                    file,
                    "--reweight-item",
                    f"osd.{osd}",
                    weight / ONE,
                    "-o",
                    file,
                )
            crush = file.read_bytes()
        osds = [
            replace(osd, reweight=changes.reweights.get(number, osd.reweight))
            for number, osd in enumerate(self.osd_map.osds)
        ]
        return self.after(crush=crush, osds=osds) if changes else self

    def members(self, pgid: str) -> list[int]:
        """An OSD holds one replica of a PG, but may hold several of its shards."""
        osds = [osd for osd in self.up[pgid] if osd != NONE]
        return osds if self.pool_of(pgid).k else list(dict.fromkeys(osds))

    def pool_of(self, pgid: str):
        return self.osd_map.pools[int(pgid.partition(".")[0]) - 1]


class Case:
    """A generated cluster whose data is where Ceph maps it."""

    def __init__(
        self, directory: Path, chance: Random, cluster: Generated, *, has_upmaps: bool = True
    ) -> None:
        self.directory, self.cluster = directory, cluster
        (directory / "crush.txt").write_text(cluster.crush_text)
        # As after any change by the monitors, the shadow buckets have weight sets too
        rebuild = ["--rebuild-class-roots"] if "choose_args" in cluster.crush_text else []
        run("crushtool", "-c", directory / "crush.txt", *rebuild, "-o", directory / "crush")
        plain = Judged.of(
            directory, OsdMap((directory / "crush").read_bytes(), cluster.osds, cluster.pools)
        )
        self.written = replace(
            plain.osd_map, **upmaps_for(chance, cluster, plain.raw) if has_upmaps else {}
        )
        """With the upmaps that the monitors would drop."""
        self.now = Judged.of(directory, self.written) if has_upmaps else plain
        self.mapped = self.now.with_all_up()
        self.shards = {pgid: chance.randint(8, 12) for pgid in self.now.up}
        unit = int(0.5 * OSD_SIZE / max([1, *self.data_of(self.mapped).values()])) >> 10 << 10
        self.shards = {pgid: size * unit for pgid, size in self.shards.items()}
        self.is_omap = has_upmaps and chance.random() < 0.2

    def data_of(self, judged: Judged) -> Counter:
        data = Counter()
        for pgid, osds in judged.up.items():
            for osd in osds:
                data[osd] += self.shards[pgid] if osd != NONE else 0
        return data

    @cached_property
    def _crush_dump(self) -> dict:
        return self.dump_of(self.written.crush)

    def dump_of(self, crush: bytes) -> dict:
        (self.directory / "dumped").write_bytes(crush)
        return json.loads(run("crushtool", "-i", self.directory / "dumped", "--dump"))

    @cached_property
    def _osd_dump(self) -> str:
        # For a replicated pool, the dump has a score of its reads, which crashes on some maps
        erasure = [replace(pool, k=1) for pool in self.cluster.pools]
        (self.directory / "read").write_bytes(replace(self.written, pools=erasure).encoded())
        return run("osdmaptool", self.directory / "read", "--dump=json")

    def reading(self, *, is_cleaned: bool = True) -> Reading:
        dump, left = json.loads(self._osd_dump), self.now.osd_map
        if is_cleaned:
            dump["pg_upmap"] = [{"pgid": pgid, "osds": osds} for pgid, osds in left.wholes.items()]
            dump["pg_upmap_items"] = [
                {"pgid": pgid, "mappings": [{"from": a, "to": b} for a, b in pairs]}
                for pgid, pairs in left.items.items()
            ]
            primaries = dump["pg_upmap_primaries"]
            dump["pg_upmap_primaries"] = [it for it in primaries if it["pgid"] in left.primaries]
        dump["require_min_compat_client"] = "luminous"
        for pool, given in zip(dump["pools"], self.cluster.pools, strict=True):
            pool["type"] = ERASURE if given.k else REPLICATED
            pool["erasure_code_profile"] = pool["pool_name"]
            dump["erasure_code_profiles"][pool["pool_name"]] = {"k": str(given.k)}
        data = self._stored_data()
        usage = [
            {"id": number, "kb": OSD_SIZE >> 10, "kb_used": data[number] >> 10}
            for number, osd in enumerate(self.cluster.osds)
            if osd.state & EXISTS and (osd.reweight or osd.state & UP)
        ]
        pgs = {"pg_stats": [self._stat(pgid) for pgid in self.now.up]}
        parts = dump, self._crush_dump, pgs, {"nodes": usage}
        packed = (zlib.compress(json.dumps(part).encode(), 1) for part in parts)
        return Reading(*packed, monitors=monitors("a", "b", "c"), monitor_options=OPTIONS)

    def _stored_data(self) -> Counter:
        """`mapped` was cleaned once more, which can drop further pairs. That data has not moved yet."""
        now, mapped = self.now, self.mapped
        pending = {
            pgid: now.up[pgid]
            for pgid, pairs in now.osd_map.items.items()
            if pairs != mapped.osd_map.items.get(pgid)
        }
        return self.data_of(replace(mapped, up=mapped.up | pending))

    def _stat(self, pgid: str) -> dict:
        pool, up, size = self.now.pool_of(pgid), self.now.up[pgid], self.shards[pgid]
        copies = len(self.now.members(pgid))
        state = "active+clean" if copies == pool.size else "active+undersized+degraded"
        sums = {"num_bytes": size * (pool.k or 1)}
        if self.is_omap and not pool.k:
            sums = {"num_bytes": 0, "num_omap_bytes": size}
        state = state if copies >= pool.min_size else "undersized+peered"
        return {"pgid": pgid, "state": state, "up": up, "acting": up, "stat_sum": sums}


def has_corrupt_tree(crush: bytes) -> bool:
    """Whether a node of a tree bucket in this compiled map does not weigh as much as its items."""
    (buckets,), offset = struct.unpack_from("<i", crush, 4), 16
    for _ in range(buckets):
        (algorithm,), offset = struct.unpack_from("<I", crush, offset), offset + 4
        if not algorithm:
            continue
        (size,) = struct.unpack_from("<I", crush, offset + 12)
        offset += 16 + 4 * size
        if algorithm != TREE:
            offset += {UNIFORM: 4, LIST: 8 * size, STRAW: 8 * size, STRAW2: 4 * size}[algorithm]
            continue
        nodes = struct.unpack_from(f"<{crush[offset]}I", crush, offset + 1)
        offset += 1 + 4 * len(nodes)
        for node in range(2, len(nodes), 2):
            reach = node & -node
            leaves = nodes[node - reach + 1 : min(node + reach, 2 * size) : 2]
            if leaves and nodes[node] != sum(leaves):
                return True
    return False


def monitors(*names: str, **locations: str) -> bytes:
    """The `quorum_status` of these."""
    mons = [{"name": name, "crush_location": locations.get(name, "{}")} for name in names]
    return zlib.compress(json.dumps({"quorum_names": names, "monmap": {"mons": mons}}).encode())
