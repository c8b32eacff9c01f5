"""Generated clusters in the form of `ceph report`. Without arguments, one has no risk."""

from __future__ import annotations

import json
from datetime import date

from cthulhu.checkup import catalogue, report
from tests.fixtures.service.complete_maps import completed_report

TODAY = date(2026, 12, 30)
ONE = 65536
BY_HOST = "chooseleaf 0 host"


def pool(name="data", size=3, min_size=2, k=None, rule=0, **more):
    found = {"pool_name": name, "size": size, "min_size": min_size, "crush_rule": rule}
    return found | {"type": 3 if k else 1, "erasure_code_profile": str(k), "pg_num": 128} | more


def cluster(
    racks=((4,) * 5,), pools=None, rules=(BY_HOST,), version="20.2.5", mons=(0, 1, 2), **osd_map
):
    """`racks` has the number of OSDs of each host, and `mons` the numbers of their hosts."""
    buckets, hosts = [], []

    def bucket(kind, name, items):
        weighted = [{"id": id, "weight": weight} for id, weight in items]
        total = sum(weight for _, weight in items)
        buckets.append(
            {
                "id": -2 - len(buckets),
                "name": name,
                "type_name": kind,
                "weight": total,
                "items": weighted,
            }
        )
        return buckets[-1]["id"], total

    def host(count):
        osds = range(sum(map(len, hosts)), sum(map(len, hosts)) + count)
        hosts.append(osds)
        return bucket("host", f"host{len(hosts) - 1}", [(osd, 4 * ONE) for osd in osds])

    tops = [bucket("rack", f"rack{n}", [*map(host, rack)]) for n, rack in enumerate(racks)]
    root = bucket("root", "default", tops)[0]

    def steps(text):
        yield {"op": "take", "item": root}
        for step in text.split(", "):
            op, num, kind = step.split()
            yield {"op": f"{op}_firstn", "num": int(num), "type": kind}
        yield {"op": "emit"}

    def monitor(rank, on):
        address = {"type": "v2", "addr": f"10.0.0.{on}:{3300 + rank}"}
        return {"name": "abcde"[rank], "rank": rank, "public_addrs": {"addrvec": [address]}}

    pools = [it | {"pool": n} for n, it in enumerate(pools or [pool()], 1)]
    metadata = {"osd_objectstore": "bluestore", "mem_total_kb": str(32 << 20)}
    metadata["bluestore_min_alloc_size"] = "4096"
    metadata["ceph_version"] = f"ceph version {version} (abc) stable"
    osds = [osd for each in hosts for osd in each]
    made = {
        "version": version,
        "monmap": {
            "epoch": 1,
            "min_mon_release": 20,
            "mons": [monitor(*it) for it in enumerate(mons)],
        },
        "osdmap": {
            "epoch": 1,
            "require_osd_release": "tentacle",
            "require_min_compat_client": "luminous",
            "pools": pools,
            "osds": [{"osd": osd, "up": 1, "in": 1, "weight": 1.0} for osd in osds],
            "erasure_code_profiles": {str(k): {"k": str(k)} for k in range(2, 11)},
            **osd_map,
        },
        "crushmap": {
            "devices": [{"id": osd, "name": f"osd.{osd}", "class": "hdd"} for osd in osds],
            "buckets": buckets,
            "rules": [
                {"rule_id": n, "rule_name": f"r{n}", "steps": [*steps(it)]}
                for n, it in enumerate(rules)
            ],
        },
        "osd_metadata": [
            {"id": osd, "hostname": f"host{n}", "front_addr": f"[v2:10.0.0.{n}:6800/1]", **metadata}
            for n, each in enumerate(hosts)
            for osd in each
        ],
        "pool_stats": [],
    }
    return completed_report(made)


def outcomes(directory, given, *facts):
    (directory / "report.json").write_text(json.dumps(completed_report(given)))
    known = {**report.read(directory / "report.json", TODAY), **{type(it): it for it in facts}}
    return {it.name: it.run(known) for it in catalogue.all_checks()}
