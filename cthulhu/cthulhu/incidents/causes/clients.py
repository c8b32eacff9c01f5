"""Clients ask for more than the OSDs can do.

Then more gets done than usual, in the cluster or on the slow OSDs. The narrowest object that has
most of that load is accused: an image, a bucket, a client, one object, or else the pool."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from typing import Any

from .. import load, operations
from ..case import Case, Subject
from ..evidence import Demand, Load
from ..hypothesis import Depth, Hypothesis
from ..operations import LEAST_OPS, Sender
from ..symptoms import SLOW, SPREADING, Kind, Symptoms

MOST = 0.6
ANY = Subject("client", "", "a rise of the clients' load")
_BUCKET = re.compile(r"(?:\.dir\.)?((?:[0-9a-f-]{36}|default)\.\d+\.\d+)(?:[._]|$)")


def hypotheses(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    if SLOW not in seen.present:
        return
    busy, senders = load.busy_osds(case, seen), operations.senders(case)
    about = {SLOW} | seen.of(Kind.COMMITS, on=busy)
    also = seen.of(*SPREADING) | seen.of(Kind.HEARTBEATS, Kind.SILENT, on=busy)
    it = Hypothesis(ANY, Depth.OBSERVED, about, also, "demand")
    if risen := load.risen_pools(case):
        name, demand = case.layout.osd_map.pool_by_id[risen[0]].name, case.now.pools[risen[0]]
        it.subject = Subject("pool", name, f"the load on the pool {name}")
        it.support("more_demand", pool=name, **_rates(demand))
        _narrow(case, it, name, demand, [each for each in senders if each.pool == risen[0]])
    elif not load.has_background_work(case):
        _concentrated(case, seen, it, senders)
    if it.subject is not ANY:
        if not busy:
            it.cannot_check("no_osd_at_its_limit")
        yield it
    elif case.now.demand and case.now.demand.usual:
        it.refute("no_more_demand", **_rates(case.now.demand))
        yield it


def _rates(it: Demand) -> dict[str, Any]:
    usual = it.usual or Load(0, 0)
    return {
        "ops": it.now.ops,
        "bytes": it.now.bytes,
        "usual_ops": usual.ops,
        "usual_bytes": usual.bytes,
    }


def _concentrated(case: Case, seen: Symptoms, it: Hypothesis, senders: list[Sender]) -> None:
    """Load on one object hardly shows in the totals of a large cluster."""
    works = {osd: load.relative_work(case, seen, osd) or 0 for osd in (*seen.commits, *seen.queues)}
    if not senders or max(works.values(), default=0) < load.MORE_WORK:
        return
    sender = max(senders, key=lambda each: max(each.objects.values(), default=0))
    pool = case.layout.osd_map.pool_by_id.get(sender.pool)
    if pool and _dominant(sender.objects):
        osd = max(works, key=works.__getitem__)
        it.support("more_work", osd=osd, times=works[osd])
        _narrow(case, it, pool.name, Demand(sender.load), [sender])


def _narrow(case: Case, it: Hypothesis, pool: str, demand: Demand, senders: list[Sender]) -> None:
    usual = demand.usual or Load(0, 0)
    rise = Load(demand.now.ops - usual.ops, demand.now.bytes - usual.bytes)
    total = (case.now.demand and case.now.demand.usual) or usual
    is_by_ops = Load(rise.ops, 0).times(total) >= Load(0, rise.bytes).times(total)

    def share(of: Load) -> float:
        return of.ops / max(rise.ops, 1) if is_by_ops else of.bytes / max(rise.bytes, 1)

    top = max(senders, key=lambda each: share(each.load), default=None)
    top = top if top and share(top.load) >= MOST / 1.5 else None
    objects = top.objects if top else sum((each.objects for each in senders), Counter[str]())
    if name := _dominant(objects):
        it.subject = Subject(
            "object", f"{pool}/{name}", f"the load on the object “{name}” of the pool {pool}"
        )
        it.support("hot_object", object=name, count=objects[name], total=objects.total())
    if top:
        it.subject = Subject("client", str(top.client), f"the load of client.{top.client}")
        code = "busy_client_at" if top.address else "busy_client"
        it.support(code, client=top.client, address=top.address, ops=top.load.ops)
    buckets = Counter(
        found[1] if (found := _BUCKET.match(name)) else "" for name in objects.elements()
    )
    if bucket := _dominant(buckets):
        it.subject = Subject("s3_bucket", bucket, f"the load on the S3 bucket with the id {bucket}")
        it.support("hot_bucket", bucket=bucket, count=buckets[bucket], total=buckets.total())
        it.advice = "s3_bucket"
    images = case.now.images
    for name in sorted(images, key=lambda each: -share(images[each].load)):
        image = images[name]
        if image.id and objects:
            is_it = _dominant(
                Counter(name * (f".{image.id}." in each) for each in objects.elements())
            )
        else:
            is_it = name * name.startswith(f"{pool}/")
        if is_it and share(image.load) >= MOST / 1.5:
            whose = f" of {image.owner}" if image.owner else ""
            it.subject = Subject("image", name, f"the load on the image {name}{whose}")
            it.advice = "image"
            it.support("busy_image", image=name, ops=image.load.ops, bytes=image.load.bytes)
            break


def _dominant(counts: Counter[str]) -> str:
    """Empty if there is none."""
    least = max(LEAST_OPS, MOST * counts.total())
    return next((name for name, count in counts.most_common(1) if count >= least), "")
