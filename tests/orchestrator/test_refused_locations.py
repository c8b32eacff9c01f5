"""A host's new location is judged like any change of the CRUSH map. The model has three racks of two hosts."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict
from tests.work.conftest import model_config, seed, site

__all__ = ["model_config", "seed", "site"]

pytestmark = pytest.mark.thorough


@pytest.mark.refuses("host update")
def test_the_last_host_of_a_rack_does_not_leave_the_root_that_needs_it(site):
    site.pause()  # so the first move is still pending
    site.call("PATCH", "host/n5", location={"root": "ssd"})
    with pytest.raises(Conflict, match="never_clean"):
        site.call("PATCH", "host/n6", location={"root": "ssd"})
    assert site.call("GET", "host/n6")["location"] == {}
    site.call("PATCH", "host/n6", location={"root": "ssd"}, accept_risks=["never_clean"])
