"""The search for orphans among 10,000 images, with kubectl's list of as many in each of its forms."""

from __future__ import annotations

import base64
import gzip
import json
import statistics
import time

import rados
import rbd

from tests.owners.lists import kubectl, persistent_volume, uid

from . import image_maker
from .rbd_images import POOL, SETTLING
from .report import Report
from .stack import Stack

IMAGES, EVERY, RUNS = 10_000, 100, 3
MAX_SECONDS = 5.0


def run(stack: Stack) -> Report:
    report = Report(
        "orphans", f"the search among {IMAGES:,} images, of which a hundredth is unlisted"
    )
    with rados.Rados(conffile=str(stack.ceph_conf)) as cluster, cluster.open_ioctx(POOL) as ioctx:
        rbd.RBD().pool_init(ioctx, False)
        rbd.RBD().create(ioctx, image_maker.ORIGINAL, image_maker.SIZE)
        image_maker.fill_up(ioctx, IMAGES + 1, lambda number: f"csi-vol-{uid(number)}")
        for number in range(1, IMAGES + 1):
            # Only ceph-csi's record tells which row of a table belongs to an image
            record = {"csi.volname": f"pvc-{uid('claim', number)}".encode()}
            image_maker.set_omap(ioctx, f"csi.volume.{uid(number)}", record)
    time.sleep(SETTLING)
    items = [persistent_volume(number) for number in range(1, IMAGES + 1) if number % EVERY]
    for form in ("json", "yaml", "table"):
        packed = base64.b64encode(gzip.compress(kubectl(form, items).encode(), 3)).decode()
        times = [_search(stack, packed) for _ in range(RUNS)]
        if form == "json":
            report.rows["the first search, s"] = round(times[0], 2)
        report.rows[f"{form}, s"] = round(statistics.median(times), 2)
        report.aim(f"{form}: under {MAX_SECONDS:g} s", statistics.median(times) < MAX_SECONDS)
    return report


def _search(stack: Stack, packed: str) -> float:
    began = time.monotonic()
    body = {"files": [{"gzip": packed}]}
    reply = stack.api.call("POST", f"cluster/{stack.fsid}/orphan_search", body)
    seconds = time.monotonic() - began
    assert reply.status == 200, reply.data
    found = len(json.loads(reply.data)["candidates"])
    assert found == IMAGES // EVERY, found
    print(f"A search took {seconds:.2f} s", flush=True)
    return seconds
