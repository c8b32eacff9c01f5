import pytest

from calamari_agent.backoff import next_delay


@pytest.mark.parametrize(("delay", "expected"), [(0, 1), (1, 2), (8, 16), (16, 30), (30, 30)])
def test_the_delay_doubles_within_its_limits(delay: float, expected: float) -> None:
    assert next_delay(delay, longest=30, shortest=1) == expected
