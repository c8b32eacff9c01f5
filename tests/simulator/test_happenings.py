"""What happens on simulated hosts arrives as exactly the right events: none lost, none twice."""

from __future__ import annotations

import pytest

from tests.fixtures.crowd import Crowd

from .troubles import endured

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def test_failures_in_three_clusters_at_once_make_exactly_the_right_events(crowd: Crowd) -> None:
    crowd.wait_until_calm()
    expected, seen = endured(crowd)
    assert seen == expected
