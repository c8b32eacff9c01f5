from __future__ import annotations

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
