"""Starting and following a movement through the API."""

from __future__ import annotations

import time
from collections import Counter

ENDS = ("complete", "failed", "cancelled")
CANCEL = {"accept_risks": ["unpaced"]}


def call(site, path, body=None):
    send = site.admin.get if body is None else lambda it: site.admin.post(it, body)
    reply = send(site.cluster_path(path))
    assert reply.status_code in (200, 201), reply
    return reply.json()


def start(site, goal):
    """The reply, whatever it is. New pools and managers make the cluster's state unknown for a while."""

    def answered():
        reply = site.admin.post(site.cluster_path("movement"), goal)
        return reply.status_code < 500 and [reply]

    return site.wait_for(answered, 180, 2)[0]


def until(site, movement, condition, timeout=900):
    said = []

    def reached():
        reply = site.admin.get(site.cluster_path(f"movement/{movement['id']}"))
        row = reply.json() if reply.status_code == 200 else None
        if row and said[-1:] != [row["status"]]:
            said.append(row["status"])
            print(time.strftime("%X"), row["stage"], row["status"], flush=True)
        return row if row and (condition(row) or row["stage"] in ENDS) else None

    return site.wait_for(reached, timeout, 0.5)


def completed(site, movement):
    row = until(site, movement, lambda _: False)
    assert (row["stage"], row["holds"]) == ("complete", []), row["status"]
    return row


def busiest(samples, unpinned):
    return max(
        count
        for moving, _ in samples
        for count in [
            0,
            *Counter(
                osd for pg, osds in moving.items() if pg not in unpinned for osd in osds
            ).values(),
        ]
    )


def cancel_last(site):
    """So that a test that has failed does not stop the next."""
    for row in call(site, "movement")[:1]:
        if not row["ended_at"]:
            site.admin.post(site.cluster_path(f"movement/{row['id']}/cancel"), CANCEL)
            until(site, row, lambda _: False)
