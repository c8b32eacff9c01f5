"""An analysis gives verdicts only for the OSD map from which it was made."""

from __future__ import annotations

import functools
from unittest.mock import Mock

import gevent
import msgspec
import pytest

from calamari_api.resources.capacity import CapacityRow
from calamari_api.resources.failure_domain import FailureDomainRow
from calamari_api.verdict import Verdict
from cthulhu.movement import calculator
from cthulhu.movement.messages import Surveyed
from cthulhu.movement.surveys import Latest, Surveys

SLOW_ANALYSIS_SECONDS = 30


def row_with(row_type, **values):
    blanks = {field.name: None for field in msgspec.structs.fields(row_type)}
    return row_type(**(blanks | values))


@pytest.fixture
def calculate(monkeypatch):
    capacity = row_with(CapacityRow, host_verdict=Verdict.ok(), survives_host=True, heals_host=True)
    host = row_with(FailureDomainRow, verdict=Verdict.ok())
    calculate = Mock(return_value=Surveyed(capacity, [host]))
    monkeypatch.setattr(calculator, "calculate", calculate)
    monkeypatch.setattr(calculator, "doubt_of", lambda view: "")
    return calculate


@pytest.fixture
def view():
    view = Mock(fsid="fsid")
    view.state = functools.cache(lambda kind: kind())
    view.version.return_value = 1
    view.why_stale.return_value = ""
    return view


@pytest.fixture
def surveys(tmp_path, view):
    clusters = [Mock(view=view, stale=False)]
    return Surveys(Mock(whisper_path=tmp_path), lambda: clusters, lambda fsid: b"")


def test_a_slow_analysis_is_kept_without_verdicts_after_a_map_change(surveys, view, calculate):
    surveys.current(view)
    view.state(Latest).cost = SLOW_ANALYSIS_SECONDS
    assert surveys.current(view) == (calculate.return_value, False)

    view.version.return_value = view.osd_map.placement_hash = 2
    survey, is_stale = surveys.current(view)
    assert is_stale
    assert survey.capacity.survives_host is None
    assert survey.capacity.heals_host is None
    assert survey.capacity.host_verdict.is_unknown
    assert survey.domains[0].verdict.is_unknown
    assert calculate.call_count == 1


def test_a_map_change_during_an_analysis_leaves_the_verdicts_to_the_next(surveys, view, calculate):
    def change_map(*arguments):
        view.version.return_value = view.osd_map.placement_hash = 2
        return calculate.return_value

    calculate.side_effect = change_map
    survey, is_stale = surveys.current(view)
    assert is_stale
    assert survey.capacity.host_verdict.is_unknown
    assert surveys.current(view) == (calculate.return_value, False)


def test_a_page_without_verdicts_gets_the_next_analysis_as_soon_as_it_may_run(
    surveys, view, calculate
):
    surveys.current(view)
    latest = view.state(Latest)
    latest.cost = 6
    view.version.return_value = view.osd_map.placement_hash = 2
    surveys.current(view)
    latest.when = latest.tried = latest.when - 61
    surveys._tick()
    with gevent.Timeout(30):
        while view.announce.call_count < 2:
            gevent.sleep(0.01)
    assert calculate.call_count == 2


def test_a_new_epoch_with_the_same_placement_keeps_the_verdicts(surveys, view, calculate):
    surveys.current(view)
    view.version.return_value = 2
    assert surveys.last_known(view).host_verdict.is_ok


def surveyed_with(surveys, view, calculate, stored_bytes):
    calculate.return_value.capacity.safe_bytes = 100
    calculate.return_value.capacity.stored_bytes = stored_bytes
    view.version.return_value += 1
    surveys.current(view)
    return surveys.days_until_unsafe(view)


def test_room_is_a_value_that_ends_the_alert_although_no_forecast_exists(surveys, view, calculate):
    assert surveyed_with(surveys, view, calculate, 101).days == 0
    forecast = surveyed_with(surveys, view, calculate, 1)
    assert (forecast.days, forecast.gap) == (None, "There is too little history of the usage")
    assert forecast.when


def test_a_forecast_is_not_disproved_by_the_loss_of_its_history(surveys, view, calculate):
    view.state(Latest).had_forecast = True
    assert surveyed_with(surveys, view, calculate, 90).when is None
