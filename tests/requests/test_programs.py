"""Command lines that people may have run on a monitor's host, and what they may not."""

from __future__ import annotations

import subprocess
from typing import Any

import pytest

from cthulhu.cluster.connected import Connected
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import CommandNotValid, Invalid
from cthulhu.rados import command_lines
from cthulhu.rados.command_lines import Program, checked
from cthulhu.requests.factory import input_of
from tests.fixtures.optional import needs_programs
from tests.fixtures.service.maps_only import Maps


def parse(command: Any) -> Program:
    return command_lines.parse(input_of("cli", "POST", "", {"command": command}))


@pytest.mark.parametrize(
    ("command", "words"),
    [
        ("osd tree", ["ceph", "osd", "tree"]),
        ("ceph osd tree", ["ceph", "osd", "tree"]),
        (["rbd", "ls", "a pool"], ["rbd", "ls", "a pool"]),
        ('radosgw-admin user create --display-name "A B"', None),
        ("config-key set a 'b c; rm -rf /'", ["ceph", "config-key", "set", "a", "b c; rm -rf /"]),
    ],
)
def test_a_text_is_split_as_a_shell_would_and_ceph_is_assumed(
    command: Any, words: list[str] | None
) -> None:
    expected = words or ["radosgw-admin", "user", "create", "--display-name", "A B"]
    assert parse(command).words == expected


@pytest.mark.parametrize("command", [None, 5, "", "   ", [], [1], "osd 'x", ["a\0b"], ["x"] * 501])
def test_what_is_no_command_is_refused_with_its_field(command: Any) -> None:
    with pytest.raises(Invalid) as raised:
        parse(command)
    assert raised.value.field == "command"


def test_another_program_of_ceph_is_refused_by_its_name() -> None:
    with pytest.raises(Invalid, match="Run rados on a host instead"):
        parse("rados -p rbd ls")


REFUSED = [
    "osd getmap -o /root/x",
    "osd getmap -o/root/x",
    "osd getmap --out-file=/root/x",
    "osd setcrushmap --in-file /etc/shadow",
    "auth import -i /etc/shadow",
    "status --conf /tmp/mine",
    "status -c/tmp/mine",
    "status --name client.admin",
    "status -n client.admin",
    "status --id admin",
    "status --user admin",
    "status --keyring=/etc/ceph/k",
    "status --cluster other",
    "status -m 10.0.0.1",
    "--admin-daemon /var/run/ceph/x.asok config show",
    "daemon osd.0 config show",
    "status --log-file=/etc/cron.d/x",
    "status --log_file /etc/cron.d/x",
    "status --plugin-dir=/tmp",
    "status --setuser root",
    "-w",
    "rbd import /etc/shadow x",
    "rbd --pool data export x /root/x",
    "rbd export-diff x /root/x",
    "rbd map data/x",
    "rbd device map data/x",
    "rbd mirror pool peer bootstrap import --token-path /etc/shadow data",
    "rbd ls -c /tmp/mine",
    "radosgw-admin user info --infile /etc/shadow",
    "radosgw-admin user list -k /tmp/mine",
    "osd getmap --out-f /root/x",
    "--admin-d /var/run/ceph/x.asok config show",
    "-so/root/x",
    "status --default-log-file=/etc/cron.d/x",
    "status --crush-location-hook=/tmp/x",
    "--connect-timeout 5 daemon osd.0 config show",
    "--format json --verbose daemon osd.0 config show",
    "-- daemon osd.0 config show",
    "rbd -p data export x /root/x",
    "rbd --namespace n --image x export --path /root/x",
    "rbd journal --pool data export x /root/x",
    "rbd mirror pool peer bootstrap import data /etc/shadow",
    "rbd migration prepare --import-only --source-spec {} x",
    "status -M /tmp/monmap",
    "rbd ls --monmap=/tmp/monmap",
    "radosgw-admin user list --mon-host-override 10.0.0.1",
    "rbd ls --secret /etc/shadow",
    "rbd mirror pool peer set data 1234 key-file /etc/shadow",
    "rbd -p --rgw-zone=a data import /etc/shadow x",
    "rbd --namespace --rgw-zone a n export x /root/x",
    "rbd persistent-cache invalidate data/x",
]


@pytest.mark.parametrize("command", REFUSED)
def test_what_reaches_into_the_host_is_refused(command: str) -> None:
    with pytest.raises(CommandNotValid) as raised:
        checked(parse(command), Maps().view)
    assert raised.value.field == "command"


ALLOWED = [
    "osd pool create data 8 --autoscale-mode=on",
    "osd pool delete data data --yes-i-really-really-mean-it",
    "pg dump pgs_brief -f json",
    "osd crush reweight osd.0 -1",
    "config set osd.0 debug_osd 10",
    "tell osd.0 bench 1000 100",
    "health detail --format json-pretty",
    "rbd create data/x --size 1G -p data",
    "rbd info -p data x",
    "radosgw-admin user create --uid=x --display-name=x --access-key=a --secret=b",
    "orch daemon restart osd.3",
    "-f json orch daemon restart osd.3",
    "config-key get daemon",
    "rbd ls import",
    "rbd -p import ls",
    "rbd info data/x --snap export",
    "rbd journal info import",
    "radosgw-admin role create --role-name=x --path=/application/",
]


@pytest.mark.parametrize("command", ALLOWED)
def test_what_works_on_the_cluster_alone_is_allowed(command: str) -> None:
    checked(parse(command), Maps().view)


@pytest.mark.parametrize(
    "command",
    ["--cluster ceph osd tree", "osd tree --cluster=mine", "ceph osd --cluster mine tree"],
)
def test_the_cluster_may_be_named_as_old_scripts_do(command: str) -> None:
    view = Maps().view
    view.name = "mine"
    assert checked(parse(command), view).words == ["ceph", "osd", "tree"]


def test_every_setting_that_the_cluster_knows_is_refused_as_an_option() -> None:
    maps = Maps()
    maps.receive(SyncType.CONFIG, {"mon_data": "/x", "some_new_setting": "1"})
    for word in ("--mon-data=/x", "--some_new_setting", "--no-some-new-setting"):
        with pytest.raises(CommandNotValid):
            checked(parse(["status", word]), maps.view)


def test_settings_that_choose_a_part_of_the_cluster_are_allowed_as_options() -> None:
    maps = Maps()
    maps.receive(SyncType.CONFIG, {"rgw_zone": "", "rgw_realm": "", "rgw_zonegroup": ""})
    checked(parse("radosgw-admin user info --uid x --rgw-zone=here --rgw-realm r"), maps.view)
    checked(parse("radosgw-admin period get --rgw-zonegroup=there"), maps.view)


@needs_programs("ceph-conf")
def test_every_setting_of_real_ceph_that_names_a_file_is_refused_without_its_config_too() -> None:
    listed = subprocess.run(["ceph-conf", "--show-config"], capture_output=True, check=True)
    every = [line.partition(" = ")[0] for line in listed.stdout.decode().splitlines()]
    names = [name for name in every if name.endswith(("_file", "_dir", "_path"))]
    assert len(names) > 20
    for name in names:
        with pytest.raises(CommandNotValid):
            checked(parse(["status", f"--{name}=/tmp/x"]), Maps().view)


@pytest.mark.parametrize(
    "command",
    [
        "status --ms-type=async+rdma",
        "rbd info x --rbd-plugins pwl_cache",
        "radosgw-admin user list --default-debug-auth=30",
        "radosgw-admin realm pull --url=http://other.example.com",
        "radosgw-admin script-package add --package x",
    ],
)
@needs_programs("ceph-conf")
def test_the_server_refuses_more_and_needs_no_options_of_the_cluster_for_that(command: str) -> None:
    view = Maps().view
    checked(parse(command), view)
    view.connection = Connected("calamari-server-0123456789ab", "lab", None, None)
    with pytest.raises(CommandNotValid):
        checked(parse(command), view)
    for allowed in ALLOWED:
        checked(parse(allowed), view)


def test_secrets_are_not_shown_and_long_lines_are_cut() -> None:
    assert str(parse("radosgw-admin user create --uid x --secret s3 --access-key=a b")) == (
        "radosgw-admin user create --uid x --secret '***' '--access-key=***' b"
    )
    assert len(str(parse(["osd", "x" * 1000]))) < 200
