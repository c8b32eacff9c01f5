"""API calls as equivalent calamari-ctl command lines."""

from __future__ import annotations

import shlex

import pytest

from calamari_ctl.main import _parser
from cthulhu.orchestrator.daemon_types import TYPES
from cthulhu.orchestrator.specs import kind_of_field, read_specs
from cthulhu.requests.factory import checked_input
from cthulhu.resources.shared.ctl_commands import lines_for as lines_for_input

MDS = {"service_type": "mds", "service_id": "home", "placement": {"count": 2}}
CALLS = [
    ("host", "POST", (), {"name": "n1", "labels": ["rgw", "fast"]}, "host add n1 --label rgw --label fast"),
    ("host", "POST", ("n1", "command", "enter_maintenance"), {"force": True}, "host enter-maintenance --force n1"),
    ("host", "POST", ("n1", "command", "stop_draining"), {}, "host stop-draining n1"),
    ("host", "POST", ("n1", "command", "give_up"), {}, "host remove --dead n1"),
    ("host", "DELETE", ("n1",), {}, "host remove n1"),
    ("host", "DELETE", ("n1",), {"accept_risks": ["last_admin_host"]}, "host remove --accept-risk last_admin_host n1"),
    ("daemon", "POST", ("osd.3", "command", "stop"), {}, "daemon stop osd.3"),
    ("service", "POST", ("osd.all", "command", "restart"), {}, "service restart osd.all"),
    ("service", "POST", (), {"spec": MDS}, "service apply -f -"),
    ("service", "PUT", ("mds.home",), {"spec": MDS}, "service apply -f -"),
    ("service", "DELETE", ("mds.home",), {}, "service remove mds.home"),
    ("osd_removal", "POST", (), {"osd": 3, "replace": True}, "osd replace 3"),
    ("osd_removal", "POST", (), {"osd": 3, "zap": True, "force": True}, "osd remove --zap --force 3"),
    ("osd_removal", "DELETE", ("3",), {}, "osd keep 3"),
    ("osd_removal", "PATCH", ("3",), {"new_disk": "/dev/sdc"}, "osd new-disk 3 /dev/sdc"),
    ("disk", "POST", ("n1:mapper!mpatha", "command", "zap"), {}, "disk zap n1 /dev/mapper/mpatha"),
    ("cluster", "POST", (), {"host": "n1", "join": ["n2", "n3"]}, "cluster create n1 --join n2 n3"),
    ("host", "POST", (), {"name": "n1", "addr": "::1", "location": {"rack": "a"}}, "host add n1 --addr ::1 --location rack=a"),
    ("host_reservation", "POST", (), {"host": "n1"}, "reservation create n1 --expires-in 7200s"),
    ("host_reservation", "POST", ("1", "command", "release"), {"finished": True}, "reservation release 1 --finished"),
    ("rolling_reboot", "POST", (), {"update_packages": False}, "reboot start --no-update-packages --return-within 1800s"),
    ("rolling_reboot", "POST", ("1", "command", "pause"), {}, "reboot pause"),
]  # fmt: skip


def lines_for(resource, method, rest, body):
    given = checked_input(resource, method, rest[2] if len(rest) == 3 else "", body)
    return lines_for_input(resource, method, rest, given)


@pytest.mark.parametrize(("resource", "method", "rest", "body", "line"), CALLS)
@pytest.mark.thorough
def test_an_api_call_becomes_a_command_that_calamari_ctl_accepts(
    resource, method, rest, body, line
):
    ((words, _),) = lines_for(resource, method, rest, body)
    assert shlex.join(words) == line
    _parser().parse_args(words)  # it exits when it does not know them


def test_a_movement_has_a_line_with_its_goal_and_pace():
    body = {"kind": "change", "drain": ["n1", "n2"], "weights": [{"osd": 3, "weight": 2.5}]}
    ((words, _),) = lines_for("movement", "POST", (), body | {"windows": ["Sat", "Sun"]})
    line = "movement change --drain n1,n2 --weight 3=2.5 --window Sat --window Sun"
    assert shlex.join(words) == line
    _parser().parse_args(words)


def test_a_service_is_read_from_standard_input():
    ((_, text),) = lines_for("service", "POST", (), {"spec": MDS})
    (spec,) = read_specs(text)
    assert (spec.service_name(), spec.placement.count) == ("mds.home", 2)


def test_what_calamari_ctl_cannot_do_has_no_line():
    assert (
        list(
            lines_for(
                "disk", "POST", ("n1:sdb", "command", "light"), {"light": "ident", "on": True}
            )
        )
        == []
    )
    settings = {"global": {"osd_pool_default_size": "2"}}
    assert list(lines_for("cluster", "POST", (), {"host": "n1", "settings": settings})) == []


def test_options_of_daemons_say_what_is_filled_in():
    assert kind_of_field("rgw", "rgw_frontend_port") == "integer"
    assert kind_of_field("rgw", "ssl") == "switch"
    assert kind_of_field("rgw", "rgw_realm") == "text"
    for kind in TYPES.values():
        assert all(kind_of_field(kind.name, name) for name in kind.options)
