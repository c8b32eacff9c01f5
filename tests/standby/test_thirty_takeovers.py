"""The active server is killed, frozen or cut off during changes, thirty times."""

from __future__ import annotations

from statistics import median

import pytest

from tests.fixtures.seeds import SEED

from .takeovers import FAILURES, cluster_with_standby, fail_during_changes

pytestmark = [pytest.mark.slow, pytest.mark.soak, pytest.mark.timeout(5400)]


def test_all_works_again_within_thirty_seconds_and_each_request_is_executed_once(new_path):
    runs = []
    with cluster_with_standby(new_path("standby")) as (servers, lab):
        for seed in range(SEED, SEED + 30):
            failure = list(FAILURES)[seed % len(FAILURES)]
            runs.append(fail_during_changes(servers, lab, failure, seed))
            print(
                seed, failure, {what: round(took, 1) for what, took in runs[-1].items()}, flush=True
            )
    for what in runs[0]:
        times = [run[what] for run in runs]
        print(f"{what}: median {median(times):.1f} s, at most {max(times):.1f} s")
    assert max(max(run["API"], run["ceph orch"]) for run in runs) <= 30
