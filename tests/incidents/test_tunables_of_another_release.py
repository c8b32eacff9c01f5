"""An upgrade of the monitors is no change of the CRUSH tunables, and so cannot become a suspect."""

from __future__ import annotations

import msgspec

from cthulhu.history.differences import between
from cthulhu.history.states import SETTINGS


def state(**tunables):
    return {SETTINGS: {"tunables": msgspec.Raw(msgspec.json.encode(tunables))}}


def test_only_a_tunable_that_both_releases_report_can_change():
    reef = state(choose_total_tries=50)
    assert list(between(reef, state(choose_total_tries=50, msr_descents=100))) == []
    (row,) = between(reef, state(choose_total_tries=100, msr_descents=100))
    assert (row.field, row.before, row.after) == ("choose_total_tries", "50", "100")
