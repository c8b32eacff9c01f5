"""What a change of OSDs or of the CRUSH map would do to the data, before it is made.

The map of now is copied, the copy is changed by Ceph's own tools, and they tell for both where each
placement group belongs. The copies of a group may lie elsewhere: while it is being moved, and for as long
as CRUSH finds too few OSDs for it. Only sums leave this host: 30,000 groups take the tools a second.
"""

from __future__ import annotations

import tempfile
from collections import defaultdict
from collections.abc import Container, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path
from typing import Any

from .containers import Tools
from .crush_codec import NotACrushMap
from .crush_maps import BadText, Refused, with_classes
from .mon_client import MonClient
from .osd_weights import ONE, UnknownLayout, with_weights
from .problems import AgentError, CommandError, in_words, problem
from .programs import run

LIMIT = 15.0
"""Seconds for each step of a tool."""
MOST_OUTPUT = 256 * 1024 * 1024
"""Bytes: a line for each placement group, and one for each OSD."""
NOBODY = 2**31 - 1
"""In the place of an OSD that CRUSH has not found."""
ERASURE = 3


@dataclass
class Pool:
    """A pool, and what the change does to it. `copy` is the size of one copy (or shard) of a group."""

    size: int
    min_size: int
    erasure: bool
    copy: float
    remapped: int = 0
    copies: int = 0
    undersized: int = 0
    below_min_size: int = 0
    staying: int = 0


def preview(client: MonClient, changes: Mapping[str, Any]) -> dict[str, Any]:
    """`{"pgs", "staying", "pools": [...], "osds": [[id, size, used, used afterwards], ...]}`; bytes.

    `changes`: `weights` (`[[osd, override weight 0 to 1], ...]`), `crush_weights` (the same of CRUSH
    weights), `moves` (`[[item, bucket type, bucket], ...]`, names), `removed` (names of items) and
    `classes` (`[[osd, device class], ...]`; an empty one: none).
    OSDs whose use does not change are left out, but for the fullest of them. A pool has `id`,
    `remapped` (groups that get other OSDs), `bytes` (to copy), and of those groups how many then have
    fewer OSDs than before and than they should (`undersized`), or than they need (`below_min_size`).
    `staying` groups keep a copy where it no longer belongs, because CRUSH finds no other OSD for it.
    Raises AgentError, CommandError.
    """
    code, encoded, said = client.raw({"prefix": "osd getmap"})
    if code:
        raise CommandError(abs(code), in_words(abs(code), said))
    with tempfile.TemporaryDirectory(prefix="calamari-preview-") as directory:
        before, after = Path(directory, "before"), Path(directory, "after")
        before.write_bytes(encoded)
        _change(client.tools, encoded, after, changes)
        with ThreadPoolExecutor(3) as all_three:
            asked = (before, True), (before, False), (after, False)
            acting, old, new = all_three.map(lambda one: _placement(client.tools, *one), asked)
    pools = _pools(client)
    names = (name.partition(".") for name in changes.get("removed", ()))
    gone = {int(number) for kind, _, number in names if kind == "osd" and number.isdigit()}
    gains = compare(acting, old, new, pools, gone)
    return {
        "pgs": len(old),
        "staying": sum(pool.staying for pool in pools.values()),
        "pools": [
            {
                "id": number,
                "remapped": pool.remapped,
                "bytes": round(pool.copies * pool.copy),
                "undersized": pool.undersized,
                "below_min_size": pool.below_min_size,
            }
            for number, pool in pools.items()
            if pool.remapped
        ],
        "osds": _fill(client.json("osd df")["nodes"], gains),
    }


def compare(
    acting: Sequence[str],
    old: Sequence[str],
    new: Sequence[str],
    pools: Mapping[int, Pool],
    gone: Container[int] = (),
) -> dict[int, float]:
    """Count in `pools` what a change does; OSD to the bytes it gains or loses.

    `acting`: which OSDs have each placement group now; `old` and `new`: which should, before the change
    and after it. A copy that has no other place stays where it is, unless its OSD is `gone`.
    """
    gains: dict[int, float] = defaultdict(float)
    for has, was, becomes in zip(acting, old, new, strict=True):
        if was == becomes:
            continue
        pool = pools.get(int(was.partition(".")[0]))
        if pool is None:
            continue  # it was made or deleted just now
        held, before, wanted = _osds(has), _osds(was), _osds(becomes)
        kept = [NOBODY if one in gone else one for one in held]
        if pool.erasure:  # each place has a part of its own
            then = _filled(wanted, kept)
            places = list(zip_longest(held, before, then, fillvalue=NOBODY))
            lost = [here for here, _, one in places if here != one]
            gained = [one for here, due, one in places if one not in (here, due)]
        else:
            then = _topped_up(wanted, kept, pool.size)
            lost = [one for one in held if one not in then]
            gained = [one for one in then if one not in held and one not in before]
        lost = [one for one in lost if one != NOBODY]
        gained = [one for one in gained if one != NOBODY]
        pool.staying += _count(then) > _count(wanted)
        if not lost and not gained:
            continue
        for one in lost:
            gains[one] -= pool.copy
        for one in gained:
            gains[one] += pool.copy
        pool.remapped += 1
        pool.copies += len(gained)
        left, had = _count(then), _count(held)
        if left < had:
            pool.undersized += left < pool.size
            pool.below_min_size += left < pool.min_size <= had
    return gains


def _count(osds: Iterable[int]) -> int:
    return sum(one != NOBODY for one in osds)


def _topped_up(wanted: Sequence[int], kept: Sequence[int], size: int) -> list[int]:
    """The OSDs of a replicated group; when CRUSH finds too few, copies stay where they are."""
    found = [one for one in wanted if one != NOBODY]
    spare = [one for one in kept if one != NOBODY and one not in found]
    return found + spare[: max(0, size - len(found))]


def _filled(wanted: Sequence[int], kept: Sequence[int]) -> list[int]:
    """The places of an erasure-coded group; where CRUSH finds nobody, the part stays where it is."""
    pairs = zip_longest(wanted, kept, fillvalue=NOBODY)
    return [here if one == NOBODY else one for one, here in pairs]


def _osds(line: str) -> list[int]:
    """Of `1.2f <tab> [3,1,2147483647] <tab> 3`."""
    listed = line.split("\t")[1].strip("[]")
    return [int(one) if one.isdigit() else NOBODY for one in listed.split(",") if one]


def _placement(tools: Tools, path: Path, acting: bool) -> list[str]:
    """Where the placement groups of a map belong, or (`acting`) where they are; a line for each."""
    words = [] if acting else ["--clear-temp"]
    said = _tool(tools, "osdmaptool", path, "--test-map-pgs-dump", *words)
    return [line for line in said.splitlines() if "\t[" in line]


def _change(tools: Tools, encoded: bytes, path: Path, changes: Mapping[str, Any]) -> None:
    """Write the changed copy."""
    weights = {int(osd): round(weight * ONE) for osd, weight in changes.get("weights", ())}
    try:
        path.write_bytes(with_weights(encoded, weights))
    except UnknownLayout as error:
        raise _cannot(str(error)) from error
    steps = [
        *(("--move", item, "--loc", kind, to) for item, kind, to in changes.get("moves", ())),
        *(("--remove-item", item) for item in changes.get("removed", ())),
    ]
    classes = {int(osd): str(name) for osd, name in changes.get("classes", ())}
    if steps or classes:
        crush = path.with_name("crush")
        _tool(tools, "osdmaptool", path, "--export-crush", crush, writes=crush)
        for step in steps:
            _tool(tools, "crushtool", "-i", crush, *step, "-o", crush, writes=crush)
        if classes:
            try:
                crush.write_bytes(with_classes(crush.read_bytes(), classes, tools))
            except (BadText, NotACrushMap, Refused) as error:
                raise _cannot(str(error)) from error
        _tool(tools, "osdmaptool", path, "--import-crush", crush, writes=path)
    heavier = ",".join(f"{osd}:{weight:f}" for osd, weight in changes.get("crush_weights", ()))
    if heavier:
        _tool(tools, "osdmaptool", path, "--adjust-crush-weight", heavier, "--save", writes=path)


def _tool(tools: Tools, *words: str | Path, writes: Path | None = None) -> str:
    done = run(tools.command(words, writes), limit=LIMIT, dies_with_us=True, most=MOST_OUTPUT)
    if done["status"]:
        last = (done["err"] or done["out"]).strip().splitlines()[-1:]
        raise _cannot(last[0] if last else f"{words[0]} failed")
    return str(done["out"])


def _cannot(why: str) -> AgentError:
    return AgentError(
        problem(
            "no_preview",
            f"What the change would move cannot be computed here: {why}",
            "Install osdmaptool and crushtool (ceph-base) of the cluster's release on its monitors' hosts",
        )
    )


def _pools(client: MonClient) -> dict[int, Pool]:
    """Pools by id; the size of a copy is the average of the pool's."""
    used = {pool["id"]: pool["stats"] for pool in client.json("df", detail="detail")["pools"]}
    found = {}
    for pool in client.json("osd pool ls", detail="detail"):
        number, size = pool["pool_id"], pool["size"]
        stats = used.get(number, {})
        erasure = pool["type"] == ERASURE
        held, parts = stats.get("bytes_used", 0), size
        if held and held == stats.get("stored"):
            # While any OSD keeps no figures by pool, Ceph counts the data once and not its copies
            parts = _data_shards(client, pool) if erasure else 1
        found[number] = Pool(size, pool["min_size"], erasure, held / parts / pool["pg_num"])
    return found


def _data_shards(client: MonClient, pool: Mapping[str, Any]) -> int:
    profile = client.json("osd erasure-code-profile get", name=pool["erasure_code_profile"])
    return int(profile.get("k", pool["size"]))


def _fill(nodes: Iterable[Mapping[str, Any]], gains: Mapping[int, float]) -> list[list[int]]:
    rows: list[list[int]] = []
    rest: list[list[int]] = []
    for node in nodes:
        size, used = node["kb"] * 1024, node["kb_used"] * 1024
        change = gains.get(node["id"], 0.0)
        row = [node["id"], size, used, max(0, round(used + change))]
        if size:
            (rows if change else rest).append(row)
    rest.sort(key=lambda row: row[3] / row[1])
    return rows + rest[-1:]
