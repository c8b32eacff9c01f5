"""Each ordinary trouble with PGs is one row that has its cause, and no other row misleads.

The cluster has six OSDs on three hosts, and Calamari has a read-only key.
"""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass

import pytest

from tests.fixtures.connected import connected
from tests.fixtures.manager import restart_by

from . import said
from .lab import OSD_BYTES, Lab, small_cluster
from .layouts import Layout, Pool, real_hosts

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

NODE3 = 2, 5
READ_AFTER = 32
"""Seconds. By then Ceph's health checks have come, and the time for peering is over."""
PG_CHECKS = {"PG_DEGRADED", "PG_AVAILABILITY", "PG_BACKFILL_FULL", "OBJECT_MISPLACED"}
NEVER_HELPS = "Find out why OSDs are missing|no problem shows now|CRUSH tunables|points to no cause"
WAITING = r"\b(is|are) (recovering|backfilling)|recovery is running"
MORE_HOSTS = r"Add (a|1|one) host"
LATER_LOSS = "after the loss of a host"
STARTING = r"Start (the OSDs|osd\.)"


def on_two_hosts(lab):
    lab.place(2, 1, host="node1")
    lab.place(5, 1, host="node2")
    lab.create_pool(Pool("new", 16))


def shards(k, m):
    return lambda lab: lab.create_pool(Pool("ec", 8, k + m, k + 1, k))


def ssds_on_two_hosts(lab):
    lab.set_class("hdd", *NODE3)


def no_ssd_left(lab):
    lab.set_class("hdd", *range(6))
    lab.run("osd pool create", pool="new", pg_num=8, pool_type="replicated", rule="p")
    lab.run("osd pool application enable", pool="new", app="test")


def both_replicas_purged(lab):
    lab.fill([Pool("two", 64, 2, 1, domain="osd", objects_per_pg=1)])
    assert any(set(pg.acting) == set(NODE3) for pg in lab.pgs().values())
    lab.purge(*NODE3)
    lab.until(lambda: any("stale" in pg.states for pg in lab.pgs().values()), "stale PGs")
    time.sleep(15)
    restart_by(lab.ceph, "mgr fail")


def only_target_too_full(lab):
    used = lab.usage()[3] / OSD_BYTES
    lab.run("osd set-nearfull-ratio", ratio=used * 0.8)
    lab.run("osd set-backfillfull-ratio", ratio=used * 0.9)
    lab.until(lambda: "backfillfull" in lab.osds()[3]["state"], "osd.3 is too full")
    lab.mark("out", 0)


def split(lab):
    lab.slow_recovery(1)
    lab.set_pool("p", "pg_num", 128)


def forgotten_flag(lab):
    lab.run("osd set", key="norebalance")
    lab.mark("out", 0)


def weighted(host, weight, pg_num):
    def make(lab):
        lab.run("osd crush reweight-subtree", name=host, weight=float(weight))
        lab.create_pool(Pool("new", pg_num))

    return make


def very_uneven_hosts(lab):
    weighted("node1", 15, 128)(lab)
    lab.until(lambda: all(len(pg.up) < 3 for pg in lab.unclean().values()), "the moves end", 180)


def outside_the_root(lab):
    lab.run("osd crush unlink", name="node3")
    lab.create_pool(Pool("new", 16))


def down_with_min_size_two(lab):
    lab.fill([Pool("two", 16, 2, 2)])
    lab.stop(0)


def failed_and_out(lab):
    lab.slow_recovery(1)
    lab.stop(0)
    lab.mark("out", 0)


@dataclass
class Trouble:
    make: Callable[[Lab], object]
    reason: str
    ends_by_itself: bool
    names: tuple[str, ...]
    """Patterns that the row must have"""
    misleading: tuple[str, ...] = ()
    """Patterns that no row may have"""
    device_class: str = ""
    also: str = ""
    """The reason of other PGs"""


UNMET = WAITING, STARTING, LATER_LOSS
HOST_IS_THERE = *UNMET, MORE_HOSTS
TROUBLES = {
    "a-host-has-no-osds": Trouble(on_two_hosts, "rule", False, ("node3",), UNMET),
    "six-shards": Trouble(shards(4, 2), "rule", False, (r"\b6\b", "hosts"), (*UNMET, "min_size")),
    "four-shards": Trouble(shards(2, 2), "rule", False, (r"\b4\b", "hosts"), UNMET),
    "a-host-has-another-class": Trouble(
        ssds_on_two_hosts, "rule", False, ("node3", "ssd"), HOST_IS_THERE, "ssd"
    ),
    "no-osd-has-the-class": Trouble(no_ssd_left, "rule", False, ("ssd",), HOST_IS_THERE, "ssd"),
    "both-replicas-purged": Trouble(
        both_replicas_purged,
        "copies_gone",
        False,
        ("two", "force-create-pg"),
        (STARTING, r"pg \S+ query"),
        also="rule",
    ),
    "a-host-is-out": Trouble(
        lambda lab: lab.mark("out", *NODE3), "rule", False, ("node3", r"\bout\b"), HOST_IS_THERE
    ),
    "the-target-is-too-full": Trouble(
        only_target_too_full, "no_room", False, (r"osd\.3",), (WAITING, STARTING)
    ),
    "a-split": Trouble(split, "resizing", True, ("pgp_num", "128"), (STARTING,)),
    "norebalance": Trouble(forgotten_flag, "flag", False, ("norebalance",), (WAITING, STARTING)),
    "a-host-has-no-weight": Trouble(
        weighted("node3", 0, 16), "rule", False, ("node3", "weight"), HOST_IS_THERE
    ),
    "a-host-is-outside-the-root": Trouble(
        outside_the_root, "rule", False, ("node3", "default"), HOST_IS_THERE
    ),
    "min-size-two": Trouble(down_with_min_size_two, "osd_down", True, (r"osd\.0", "min_size")),
    "uneven-hosts": Trouble(very_uneven_hosts, "crush_tries", False, ("tries",), UNMET),
    # A PG peers when its backfill has ended
    "a-recovery": Trouble(failed_and_out, "recovery", True, (r"osd\.0",), also="peering"),
}


def text_of(row):
    reasons = [f"{it['cause']} {it['step']}" for it in row["unclean"]]
    return " ".join([row["title"], *row["details"], row["step"] or "", *reasons])


def objections(trouble, rows):
    own = [row for row in rows if any(it["reason"] == trouble.reason for it in row["unclean"])]
    if len(own) != 1:
        yield f"{len(own)} rows have the reason {trouble.reason}"
    for row in own:
        if row["ends_by_itself"] is not trouble.ends_by_itself:
            yield f"ends_by_itself is {row['ends_by_itself']}"
        if not (row["step"] or trouble.ends_by_itself):
            yield "There is no step"
        yield from (f"It lacks {it}" for it in trouble.names if not re.search(it, text_of(row)))
    for row in rows:
        for pattern in (NEVER_HELPS, *trouble.misleading):
            if found := re.search(pattern, text_of(row)):
                yield f"'{row['title']}' says '{found[0]}'"
        if others := {it["reason"] for it in row["unclean"]} - {trouble.reason, trouble.also}:
            yield f"'{row['title']}' has the reasons {others}"
        if not row["unclean"] and row["check"] in PG_CHECKS:
            yield f"{row['check']} has a row of its own"
        if re.match("I/O is blocked|Redundancy is reduced", row["title"]) and not row["unclean"]:
            yield f"'{row['title']}' has no reason"
        if row not in own and row["ends_by_itself"] and not trouble.ends_by_itself:
            yield f"'{row['title']}' is said to end by itself"


@pytest.fixture(scope="module")
def site(short_grace, bare, new_path):
    with (
        small_cluster(new_path("ordinary"), 6, 3) as lab,
        connected(bare, lab.ceph, "read_only") as calamari,
    ):
        yield lab, calamari


@pytest.mark.parametrize("name", TROUBLES)
def test_one_row_has_the_cause_and_none_misleads(site, name):
    (lab, calamari), trouble = site, TROUBLES[name]
    pool = Pool("p", 32, device_class=trouble.device_class, objects_per_pg=16)
    ssds = list(range(6)) if trouble.device_class else []
    lab.build(Layout(real_hosts(6, 3), ssds=ssds, pools=[pool]))
    lab.set_option("global", "mon_pg_stuck_threshold", 15)
    calamari.wait_for(lambda: not (lab.unclean() or said.current(calamari)), 60, 1, "a clean start")

    trouble.make(lab)
    time.sleep(READ_AFTER)
    rows = [row for row in said.concerns(calamari) if not row["folded"]]

    print(f"\n--- {name}\n{said.screen(rows)}")
    unclean = lab.unclean().values()
    print(f"Ceph has {dict(Counter(f'{pg.pool} {pg.state}' for pg in unclean))}")
    assert not list(objections(trouble, rows))
    assert {pg.pool for pg in unclean} <= said.count(said.reasons(rows)).keys()
