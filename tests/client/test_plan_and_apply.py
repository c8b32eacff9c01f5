"""`calamari` in a CI job, in front of a real Manager with fake hosts."""

from __future__ import annotations

import pytest
import yaml

from calamari_api.scopes import Permission, Scope
from calamari_rest.roles import Role
from tests.client.test_every_command_both_ways import shared_commands, with_every_argument
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.lab import HEAD, LAB, MDS, versions
from tests.fixtures.web.in_process import make_role
from tests.orchestrator.test_entry_points_agree import MISSPELT, N2, entries, stored  # noqa: F401

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.usefixtures("entries"),
    pytest.mark.usefixtures("web_in_process"),
]

MACHINE = "--format json --detailed-exitcode"


def role(*permissions):
    return make_role("-".join(permissions), {Scope.ORCHESTRATOR: frozenset(permissions)})


def test_a_reviewed_plan_is_applied_and_then_there_is_nothing_to_do(there, act_as, typed):
    document = yaml.safe_dump({"name": "lab", **HEAD, "services": [MDS]}).encode("utf-16")
    act_as(role(Permission.UPDATE))
    plan = typed(f"calamari plan -f - {MACHINE}", document)
    assert (plan.status, plan.json["changed"], versions(there)) == (3, True, {})
    refused = typed(f"calamari apply -f - {MACHINE}", document)
    assert (refused.status, refused.json["error"]["code"]) == (1, "permission_denied")

    act_as(role(Permission.READ, Permission.CREATE, Permission.UPDATE))
    other = yaml.safe_dump({"name": "lab", **LAB})
    apply = f"calamari apply -f - --plan-id {plan.json['plan_id']} {MACHINE}"
    assert typed(apply, other).json["error"]["code"] == "plan_changed"
    done = typed(apply, document)
    assert (done.status, done.json["results"][0]["version"]) == (3, 1)
    assert "[ ]" in done.err
    wait_for(lambda: typed(f"calamari plan -f - {MACHINE}", document).status == 0)
    assert typed(f"calamari apply -f - {MACHINE}", document).status == 0
    assert typed(f"calamari apply {MACHINE}").status == 2


def test_both_programs_print_the_same_lists_and_refusals(there, act_as, typed):
    act_as()
    there.manager.orchestrator.reconciler(FSID).stop()
    before = stored(there)
    for line, stdin, expected in (
        ("host list", "", "n2"),
        ("service list", "", "mon"),
        ("disk list --wide", "", "osd.0"),
        ("request list", "", "complete"),
        ("pool list", "", "PG NUM"),
        ("event list --since 2020-01-31T02:00Z --until 1h", "", "SEVERITY"),
        ("event list --since 1h --filter message~n2 --reverse", "", "n2"),
        ("daemon stop mon.old", "", "old is not managed"),
        ("osd remove 0 7", "", "There is no osd.7"),
        ("host drain ''", "", "is empty"),
        ("plan -f -", "name: lab\nhosts:\n\t- n1", "Line 3: a tab"),
        ("plan -f -", "hosts: [n1]", "needs a name"),
        ("plan -f -", b"name: l\xe4b", "Save the file as UTF-8"),
        ("service apply -f - --dry-run", yaml.safe_dump(MDS), "+ mds.home"),
        (
            "service apply -f -",
            yaml.safe_dump_all([{**N2, "labels": ["x"]}, MISSPELT]),
            "n9 is not",
        ),
    ):
        local, remote = (typed(f"{it} {line}", stdin) for it in ("calamari-ctl", "calamari"))
        assert (local.status, local.out) == (remote.status, remote.out)
        assert [it.replace("calamari-ctl", "calamari") for it in local.said] == remote.said
        assert expected in remote.out + remote.err, line
    assert stored(there) == before
    for line in ("host label n2 x", "service apply -f -", "osd max-parallel 2"):
        runs = [
            typed(f"{it} {line} {MACHINE}", yaml.safe_dump(MDS))
            for it in ("calamari", "calamari-ctl")
        ]
        assert [(run.status, run.json["changed"]) for run in runs] == [(3, True), (0, False)]


def test_a_file_of_specs_needs_both_permissions_and_hosts_of_ones_own(there, act_as, typed):
    line = f"calamari service apply -f - --cluster {FSID}"
    act_as(role(Permission.READ, Permission.UPDATE))
    assert typed(line, yaml.safe_dump(MDS)).status == 1
    assert typed(f"{line} --dry-run", yaml.safe_dump(MDS)).status == 0
    act_as(clusters=[FSID])
    there.service.server_says("free.demo")
    for more in ("", "--dry-run"):
        refused = typed(f"{line} {more}", yaml.safe_dump({**N2, "hostname": "free"}))
        assert "free is not a host of your clusters alone" in refused.err
    assert typed(line, yaml.safe_dump({**N2, "labels": ["x"]})).out == "host n2: updated\n"


def test_both_programs_leave_the_limits_to_the_server(there, act_as, typed):
    """So a number below its range gets the field and code that it gets from the REST API."""
    act_as(Role.SUPERUSER)
    tried = 0
    for each in shared_commands():
        numbers = [it for it in each.all_arguments if it.more.get("metavar") == "N"]
        if each.operation == "create" and not each.run and numbers:
            line = f"{with_every_argument(each)} {numbers[0].word}=-9999999999 --json"
            local, remote = (typed(f"{it} {line}").json for it in ("calamari-ctl", "calamari"))
            assert local["error"]["code"] == remote["error"]["code"] == "invalid", line
            assert local["error"]["field"] == remote["error"]["field"], line
            tried += 1
    assert tried > 10
