"""An initial OSD map of thousands of OSDs, all up and in, built offline.

Ceph's tools build it, except for one thing: a monitor asserts that each up OSD has reported its
features, which only a running OSD does. We patch them into the encoded map, and its checksum.
"""

from __future__ import annotations

import struct
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from calamari_demo.errors import DemoError
from calamari_demo.processes import run

# What a Pacific OSD reports (`ceph features`, quorum_con of a 16.2 cluster)
FEATURES = 4540138314316775423
# An encoded osd_xinfo_t: version 4, compatible with 1, 40 bytes; down_stamp (8), laggy_probability
# (4), laggy_interval (4), features (8), old_weight (4), last_purged_snaps_scrub (8), dead_epoch (4)
XINFO_HEADER = bytes([4, 1, 40, 0, 0, 0])
XINFO_SIZE = len(XINFO_HEADER) + 40
FEATURES_OFFSET = len(XINFO_HEADER) + 16
OSD_WEIGHT = 4.0
# Rule of the root that has our real OSDs; the three before it are for the others
REAL_ROOT = "real"
REAL_RULE = 3

TYPES = ["osd", "host", "chassis", "rack", "row", "pdu", "pod", "room"]
TYPES += ["datacenter", "zone", "region", "root"]
TUNABLES = {
    "choose_local_tries": 0,
    "choose_local_fallback_tries": 0,
    "choose_total_tries": 50,
    "chooseleaf_descend_once": 1,
    "chooseleaf_vary_r": 1,
    "chooseleaf_stable": 1,
    "straw_calc_version": 1,
    "allowed_bucket_algs": 54,
}


@dataclass(frozen=True)
class Shape:
    """The number and layout of the OSDs. Every sixth is an SSD, the others are HDDs."""

    osds: int
    osds_per_host: int = 24
    hosts_per_rack: int = 20


def build(path: Path, shape: Shape) -> None:
    """Write the map to `path`; DemoError, CommandFailed."""
    text, crush = path.with_suffix(".crush.txt"), path.with_suffix(".crush")
    text.write_text("\n".join(crush_text(shape)) + "\n")
    run(["crushtool", "-c", text, "-o", crush])
    run(["osdmaptool", "--createsimple", str(shape.osds), "--clobber", path])
    run(["osdmaptool", path, "--import-crush", crush])
    weight = f"0:{OSD_WEIGHT:g}"
    run(["osdmaptool", path, "--mark-up-in", "--adjust-crush-weight", weight, "--save"])
    path.write_bytes(with_features(path.read_bytes(), shape.osds))


def crush_text(shape: Shape) -> Iterator[str]:
    """The CRUSH map's source: racks of hosts below `default`, and an empty root `real`."""
    yield from (f"tunable {name} {value}" for name, value in TUNABLES.items())
    for osd in range(shape.osds):
        yield f"device {osd} osd.{osd} class {'ssd' if osd % 6 == 0 else 'hdd'}"
    yield from (f"type {number} {name}" for number, name in enumerate(TYPES))
    bucket_ids = iter(range(-2, -(1 << 30), -1))
    hosts: list[tuple[str, float]] = []
    for first in range(0, shape.osds, shape.osds_per_host):
        osds = range(first, min(first + shape.osds_per_host, shape.osds))
        items = [(f"osd.{osd}", OSD_WEIGHT) for osd in osds]
        hosts.append((f"host{len(hosts):04d}", sum(weight for _, weight in items)))
        yield _bucket("host", hosts[-1][0], next(bucket_ids), items)
    racks: list[tuple[str, float]] = []
    for first in range(0, len(hosts), shape.hosts_per_rack):
        items = hosts[first : first + shape.hosts_per_rack]
        racks.append((f"rack{len(racks):02d}", sum(weight for _, weight in items)))
        yield _bucket("rack", racks[-1][0], next(bucket_ids), items)
    yield _bucket("root", "default", -1, racks)
    yield _bucket("root", REAL_ROOT, next(bucket_ids), [])
    for number, (name, take) in enumerate(
        [("replicated_rule", "default"), ("hdd", "default class hdd"), ("ssd", "default class ssd")]
    ):
        yield _rule(name, number, take, "chooseleaf firstn 0 type host")
    yield _rule(REAL_ROOT, REAL_RULE, REAL_ROOT, "choose firstn 0 type osd")


def _bucket(kind: str, name: str, number: int, items: list[tuple[str, float]]) -> str:
    lines = [f" item {item} weight {weight:.3f}" for item, weight in items]
    head = [f"{kind} {name} {{", f" id {number}", " alg straw2", " hash 0"]
    return "\n".join([*head, *lines, "}"])


def _rule(name: str, number: int, take: str, choose: str) -> str:
    steps = [f" step take {take}", f" step {choose}", " step emit"]
    head = [f"rule {name} {{", f" id {number}", " type replicated", " min_size 1", " max_size 10"]
    return "\n".join([*head, *steps, "}"])


def with_features(encoded: bytes, osds: int) -> bytes:
    """The map with each OSD's features set. DemoError for an unknown encoding."""
    blank = XINFO_HEADER + bytes(XINFO_SIZE - len(XINFO_HEADER))
    content, checksum = bytearray(encoded[:-4]), encoded[-4:]
    if struct.pack("<I", crc32c(content)) != checksum:
        raise DemoError("The OSD map does not end with its checksum: unknown encoding")
    records = content.find(struct.pack("<I", osds) + blank * osds) + 4
    if records < 4:
        raise DemoError("The OSD map has no list of blank osd_xinfo records: unknown encoding")
    for index in range(osds):
        struct.pack_into("<Q", content, records + index * XINFO_SIZE + FEATURES_OFFSET, FEATURES)
    return bytes(content) + struct.pack("<I", crc32c(content))


def _crc_table() -> list[int]:
    table = []
    for value in range(256):
        for _ in range(8):
            value = (value >> 1) ^ (0x82F63B78 if value & 1 else 0)
        table.append(value)
    return table


def crc32c(data: bytes | bytearray) -> int:
    """CRC-32C (Castagnoli) as Ceph computes it: begun with all ones, not inverted at the end."""
    table, crc = _crc_table(), 0xFFFFFFFF
    for byte in data:
        crc = table[(crc ^ byte) & 0xFF] ^ (crc >> 8)
    return crc
