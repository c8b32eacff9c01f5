"""Rook's gateways share their id. Two on one host count as two, but one that has ended does not.

The replies are scripted, because no Rook runs here.
"""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from calamari_agent.mapped_daemons import _gateways


def stamp(seconds):
    return f"2027-01-02T10:00:{seconds:02}.000000+0000"


@pytest.mark.parametrize(("last_beacon", "gids"), [(48, [1, 2]), (9, [2]), (20, [2])])
def test_the_older_one_counts_while_it_reports(last_beacon, gids):
    metadata = {"id": "store.a", "hostname": "node1", "zone_name": "store"}
    daemons = {
        str(gid): {"gid": gid, "start_stamp": stamp(5 * gid), "metadata": metadata}
        for gid in (1, 2)
    }
    replies = {
        "service dump": {"services": {"rgw": {"daemons": {"summary": "", **daemons}}}},
        "service status": {
            "rgw": {"1": {"last_beacon": stamp(last_beacon)}, "2": {"last_beacon": stamp(50)}}
        },
    }
    found = {name: gid for name, _, gid, _ in _gateways(SimpleNamespace(json=replies.get))}
    assert [*found.values()] == gids
