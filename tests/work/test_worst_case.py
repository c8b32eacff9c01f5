"""If the worst case says that a pool goes on, Ceph's own osdmaptool places no PG that would stop."""

from __future__ import annotations

import json
import zlib
from dataclasses import replace
from random import Random

import msgspec
import pytest

from cthulhu.availability.worst_case import WorstCase, layouts_of
from cthulhu.cluster.osd_map import OsdMap
from tests.movement.any_cluster import IN_THE_MANUAL, NONE, generate
from tests.movement.judge import Case

pytestmark = [pytest.mark.slow, pytest.mark.blocking]


@pytest.mark.parametrize("family", IN_THE_MANUAL)
def test_no_pg_loses_more_than_the_worst_case(tmp_path, family):
    allowed = 0
    for seed in range(12):
        chance = Random(seed)
        (directory := tmp_path / str(seed)).mkdir()
        reading = Case(directory, chance, generate(chance, family), has_upmaps=False).reading()
        dump, crush, pgs = (
            json.loads(zlib.decompress(part))
            for part in (reading.osd_map, reading.crush, reading.pgs)
        )
        osd_map = msgspec.convert(dump | {"crush": crush}, OsdMap, strict=False)
        hosts = [bucket for bucket in osd_map.crush.nodes if bucket.type_name == "host"]
        for _ in range(10):
            absent = {
                item.id
                for host in chance.sample(hosts, chance.randint(1, 2))
                for item in host.items
            }
            worst = WorstCase(osd_map, absent)
            for pool in osd_map.pools:
                own = [pg["up"] for pg in pgs["pg_stats"] if pg["pgid"].startswith(f"{pool.id}.")]
                # Where CRUSH gives up before it has enough OSDs, Ceph keeps the former ones
                whole = [up for up in own if len(up) == pool.size and NONE not in up]
                for min_size in range(1, pool.size + 1):
                    layout = replace(layouts_of(osd_map)[pool.name], min_size=min_size)
                    if not worst.could_stop(layout):
                        allowed += 1
                        assert all(
                            sum(osd not in absent for osd in up) >= min_size for up in whole
                        ), seed
    assert allowed
