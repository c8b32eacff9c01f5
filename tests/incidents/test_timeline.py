"""The timeline has only those commands of the audit log that Ceph has accepted."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from cthulhu.base.clock import from_epoch, iso
from cthulhu.incidents.timeline import Timeline

from .cases import OPENED

LINE = """from='client.? 192.0.2.1:0/7' entity='client.ops' cmd=[{"prefix": "osd set"}]: """


@pytest.mark.parametrize(("end", "texts"), [("dispatch", ["ceph osd set"]), (" access denied", [])])
def test_a_denied_command_is_left_out(end, texts):
    row = Mock(stamp=iso(from_epoch(OPENED)), channel="audit", message=LINE + end)
    timeline = Timeline(OPENED)
    timeline.add_log(Mock(**{"log.latest.return_value": [row]}))
    assert [it.text for it in timeline.entries] == texts
