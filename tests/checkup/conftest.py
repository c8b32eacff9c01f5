from __future__ import annotations

from datetime import UTC, datetime
from urllib.parse import quote

import pytest

from .generated import cluster, outcomes


@pytest.fixture
def found(tmp_path):
    """The findings by id, of a cluster and of further facts."""

    def run(given=None, *facts):
        results = outcomes(tmp_path, given or cluster(), *facts).values()
        assert not [it.row.note for it in results if "failed" in (it.row.note or "")]
        return {row.id: row for it in results for row in it.findings}

    return run


@pytest.fixture
def time_before_noout(calamari):
    """Set noout on osd.1 with Ceph's own command, and give the time before that."""
    moment = quote(datetime.now(UTC).isoformat())
    calamari.cluster.command("osd set-group", flags="noout", who=["osd.1"])
    yield moment
    calamari.cluster.command("osd unset-group", flags="noout", who=["osd.1"])
