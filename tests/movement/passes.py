"""A drain of the model's cluster at the automatic pace, pass by pass."""

from __future__ import annotations

import json
import zlib
from collections import Counter
from random import Random

from calamari_api.resources.movement_plan import MovementPlanInput
from cthulhu.movement.messages import Evaluate, Release, Task
from cthulhu.movement.model.jobs import carry_out

from .asking import editing
from .generated import generate

OBJECTS, USUAL_MS = 1000, 10.0


class Drain:
    """A backfill ends only when the test says so."""

    def __init__(self, directory, seed=0, rules=(0,)):
        self.cluster = generate(directory, Random(seed), rules=rules, fullest=0.5, pgs=256)
        goal = MovementPlanInput(kind="change", drain=["host00"], mark_out=True)
        self.late = self.cluster.ask(Evaluate(goal)).late
        self.memory, self.clock = b"", 1000.0
        self.max_backfills, self.operations, self.slow = 1, 0, set()
        self.misplaced, self.peering = OBJECTS, set()
        self.usual_ms, self.writes = USUAL_MS, 0
        self.limited = None

    def one_pass(self, seconds=10.0, has_load=True):
        cluster, reading = self.cluster, self.cluster.reading()
        with editing(reading, "pgs") as pgs:
            for pg in pgs["pg_stats"]:
                shards = len({*pg["up"]} - {*pg["acting"]})
                pg["stat_sum"] |= {
                    "num_objects": OBJECTS,
                    "num_objects_misplaced": self.misplaced * shards,
                }
                if pg["pgid"] in self.peering:
                    pg.update(state="peering", acting=pg["up"])
                elif (staying := {*pg["up"]} & {*pg["acting"]}) and not cluster.rule_of(
                    pg["pgid"]
                ).k:
                    pg["acting_primary"] = pg["up"][0] if pg["up"][0] in staying else min(staying)
        load = {
            "commit_ms": {
                osd: self.usual_ms * (5 if osd in self.slow else 1) for osd in cluster.disks
            },
            "operations": {0: self.operations},
            "writes": {0: self.writes},
            "max_backfills": dict.fromkeys(("hdd", "ssd"), self.max_backfills),
        }
        reading.load = zlib.compress(json.dumps(load).encode()) if has_load else None
        self.clock += seconds
        job = Release(balances=False, budget=None, late=self.late, per_osd=2, most=None, plan="")
        job.pace_memory, job.clock = self.memory, self.clock
        job.limited = self.limited
        found = carry_out(Task(job, reading, cluster.ledger))
        cluster.ledger, self.memory = found.ledger, found.paced.memory
        cluster.set_upmaps({pgid: pairs for pgid, (pairs, _) in found.entries.items()})
        return found

    def targets(self):
        up, acting = self.cluster.up(), self.cluster.acting
        return Counter(osd for pgid in up for osd in {*up[pgid]} - {*acting[pgid]})
