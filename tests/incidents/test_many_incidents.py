"""A list decodes only the incidents that it needs, however many have ended."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from cthulhu.base.clock import now
from cthulhu.persistence import incidents as table
from cthulhu.persistence.models import IncidentRecord
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID


@pytest.mark.parametrize(("query", "needed"), [({"limit": 2}, 3), ({"ended_at__eq": "null"}, 1)])
def test_a_first_page_and_the_open_one_load_no_others(calls: Service, monkeypatch, query, needed):
    """A page needs one more, which tells whether there is a next page."""
    calls.manager.cluster_table.add(FSID, "ceph")
    IncidentRecord.objects.create(fsid=FSID, data={"opened_at": 1.0})
    for _ in range(10):
        data = {"opened_at": 1.0, "ended_at": 2.0}
        IncidentRecord.objects.create(fsid=FSID, ended_at=now(), data=data)
    of_cluster, load = table.of_cluster, Mock(wraps=table.of_cluster)
    monkeypatch.setattr(table, "of_cluster", load)
    calls.get("incident", FSID, **query)
    assert sum(len(of_cluster(*call.args)) for call in load.call_args_list) == needed
