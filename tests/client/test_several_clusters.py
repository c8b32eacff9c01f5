"""The command line with two clusters: names, the fleet, `--watch`, YAML and Ceph's spellings."""

from __future__ import annotations

import shlex
from argparse import Namespace

import pytest
import yaml

from calamari_client import main
from calamari_client.commands import watching
from calamari_client.commands.calls import BY_CLUSTER, Calls
from calamari_client.commands.overview import TASKS
from calamari_client.commands.spellings import SPELLINGS
from calamari_client.commands.subjects import all_commands
from calamari_client.connection import Reply
from calamari_client.errors import CommandError
from calamari_rest.roles import Role
from tests.fixtures.web.two_clusters import OURS, THEIRS

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("web_in_process"),
]

OTHER = "00000000-0000-4000-8000-000000000000"


@pytest.fixture
def named(two, act_as, monkeypatch):
    monkeypatch.setenv("CALAMARI_CONFIG", str(two.manager.config.path))
    two.fill()
    act_as(Role.SUPERUSER)
    return two


def test_every_operation_that_takes_a_cluster_gets_the_fsid_of_its_name():
    rows = [
        {"id": fsid, "name": "ceph", "display_name": name}
        for fsid, name in ((OURS, "prod"), (THEIRS, "twin"), (OTHER, "twin"))
    ]
    sent = []

    def transport(call):
        sent.append(call)
        return Reply(200, rows if (call.resource, call.id) == ("cluster", None) else [], {})

    def send(command, name):
        calls = Calls(Namespace(cluster=name), transport, "calamari")
        identifier = calls.id_of(command.resource, name) if command.resource in BY_CLUSTER else "1"
        calls.send(command.resource, command.operation, identifier)

    commands = [
        each
        for each in all_commands(main.SUBJECTS)
        if each.operation and (each.declared.get("cluster") or each.resource in BY_CLUSTER)
    ]
    assert len(commands) > 200
    for command in commands:
        send(command, "prod")
        assert OURS in (sent[-1].fsid, sent[-1].id), command.words
        with pytest.raises(CommandError, match=f"ambiguous.*{OTHER}.*{THEIRS}"):
            send(command, "twin")


def test_names_and_prefixes_choose_a_cluster_and_cephs_own_name_does_not(named, typed):
    for program in ("calamari", "calamari-ctl"):
        for given in ("own-spec", OURS[:6]):
            assert typed(f"{program} connection show {given} --json").json["id"] == OURS
            assert "own-pool" in typed(f"{program} pool list --cluster {given}").out
    (said,) = typed("calamari health --cluster ceph").said
    assert said.startswith(
        f"There is no cluster ceph. The clusters are: own-spec ({OURS}), zebra-spec"
    )


def test_the_fleet_is_listed_by_label(named, typed):
    named.open_incident(THEIRS)
    assert (
        typed("calamari cluster label zebra-spec site=paris env-").out == "zebra-spec: site=paris\n"
    )
    lines = typed("calamari status --all").out.splitlines()
    assert [line.split()[0] for line in lines[:3]] == ["NAME", "zebra-spec", "own-spec"]
    assert typed("calamari status --all --fail-on warning").status == 1
    for words in (
        "fleet",
        "fleet alerts",
        "fleet incidents",
        "fleet requests",
        "fleet events",
        "search pool",
    ):
        printed = typed(f"calamari {words} --label site=paris").out
        assert ("zebra-spec" in printed, "own-spec" in printed) == (True, False), words


def test_yaml_has_what_json_has(named, typed):
    for line in (
        "calamari pool list --cluster own-spec",
        "calamari pool show none --cluster own-spec",
    ):
        assert yaml.safe_load(typed(f"{line} -o yaml").out) == typed(f"{line} --json").json


def test_a_watch_prints_again_only_after_a_change(named, typed, monkeypatch):
    def interrupt():
        raise KeyboardInterrupt

    pauses = iter([lambda: None, lambda: named.fail_osd(OURS, 0), interrupt])
    monkeypatch.setattr(watching, "time", Namespace(sleep=lambda _: next(pauses)()))
    ran = typed("calamari osd list --cluster own-spec --watch")
    assert (ran.status, ran.out.count("STATE"), ran.out.count("down")) == (0, 2, 1)


def test_an_unknown_filter_is_named_as_it_was_typed(named, typed):
    assert typed("calamari osd list --cluster own-spec --filter upp=false").said == [
        "--filter: There is no field upp"
    ]


def test_each_spelling_leads_to_a_command_and_hides_none():
    known = [f"{command.words} " for command in all_commands(main.SUBJECTS)]
    for spelling, own in SPELLINGS.items():
        assert any(words.startswith(f"{own} ") for words in known), own
        assert not any(words.startswith(f"{spelling} ") for words in known), spelling
    for line, words in (
        ("osd set noout", "flag set"),
        ("--cluster a osd pool ls", "pool list"),
        ("osd set 3 --reweight 1", "osd update"),
    ):
        assert main.make_parser().parse_args(line.split()).command == words


def test_the_help_names_only_commands_and_examples_that_exist():
    parser = main.make_parser()
    for task in TASKS:
        assert set(task.commands.split()) <= parser.commands.keys()
        for example in task.examples:
            assert parser.parse_args(shlex.split(example)).command
