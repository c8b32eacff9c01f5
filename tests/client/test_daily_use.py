"""`calamari` as people type it: clusters, typos, secrets, confirmations and Ceph's own output."""

from __future__ import annotations

import json

import pytest

from calamari_ctl.failures import hidden

from .scripted_server import request

pytestmark = pytest.mark.usefixtures("web_in_process")

A, B = "4448817f-0000-4000-8000-000000000000", "44489999-0000-4000-8000-000000000000"
TWO = 200, [{"id": fsid, "name": "ceph", "display_name": "ceph"} for fsid in (A, B)]
ONE, EMPTY = (200, TWO[1][:1]), (200, [])


@pytest.mark.parametrize(
    "line",
    ["--cluster 4448817f pool ls", "pool --cluster 44488 list", f"pool list --cluster={A} -o json"],
)
def test_a_cluster_is_named_in_any_position_by_the_beginning_of_its_fsid(scripted, typed, line):
    scripted.listen(TWO, EMPTY)
    assert typed(f"calamari {line}").status == 0
    assert scripted.calls[-1].path == f"/api/v2/cluster/{A}/pool"


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ("ceph", "is ambiguous"),
        ("4448", "is ambiguous"),
        ("444", "no cluster"),
        ("''", "no cluster"),
    ],
)
def test_a_name_that_does_not_fit_exactly_one_cluster_changes_nothing(scripted, typed, given, why):
    scripted.listen(TWO, EMPTY)
    assert why in typed(f"calamari osd out 1 --cluster {given}").err
    assert not scripted.sent("PATCH")


def test_the_option_wins_over_the_variable_and_that_over_the_saved_cluster(
    scripted, typed, monkeypatch
):
    def used(more=""):
        scripted.listen(TWO, EMPTY)
        ran = typed(f"calamari flag list {more}")
        return scripted.calls[-1].path.split("/")[4] if ran.status == 0 else ran.said[0]

    assert used().startswith("There are several clusters")
    scripted.listen(TWO, EMPTY)
    assert typed("calamari cluster use 44489").out == f"The default cluster is {B}\n"
    assert used() == B
    monkeypatch.setenv("CALAMARI_CLUSTER", A)
    assert (used(), used(f"--cluster {B}")) == (A, B)
    monkeypatch.delenv("CALAMARI_CLUSTER")
    scripted.listen(ONE, EMPTY)  # the default is gone, and the other must not take its place
    assert typed("calamari flag list").said == [
        f"There is no cluster {B} (the default). The clusters are: ceph ({A})"
    ]
    typed("calamari cluster use --none")
    assert used().startswith("There are several clusters")


@pytest.mark.parametrize(
    ("line", "status", "said"),
    [
        ("rbd creat", 2, "Did you mean create?"),
        ("pool remove a --force", 2, "A refusal names the --accept-risk to add"),
        ("pool list --jsno", 2, "Did you mean --json?"),
        ("", 2, "Show health, monitors"),
        ("osd", 2, "Mark OSDs out"),
        ("help", 0, "Show health, monitors"),
        ("help pool rm", 0, "usage: calamari pool remove POOL"),
    ],
)
def test_a_line_that_is_no_command_gets_help(typed, line, status, said):
    ran = typed(f"calamari {line}")
    assert (ran.status, said in ran.out + ran.err) == (status, True)


def test_ceph_gets_its_words_and_passes_on_its_output_and_status(scripted, typed):
    scripted.listen(ONE, (200, {"out": "a\tb\n", "err": "invalid\n", "status": 22}))
    ran = typed("calamari ceph -s --format json-pretty --timeout 5 --for x")
    assert (ran.status, ran.out, ran.err) == (22, "a\tb\n", "invalid\n")
    words = ["ceph", "-s", "--format", "json-pretty", "--for", "x"]
    assert json.loads(scripted.calls[-1].body) == {"command": words, "timeout": 5}


def test_run_prints_the_output_once_and_ends_with_the_programs_status(scripted, typed):
    def part(text, end, status=None):
        return 200, {"text": text, "next": end, "total": end, "exit_status": status}

    replies = request("submitted"), part("a\n", 2), request(error="Failed"), part("b\n", 4, 2)
    scripted.listen(ONE, (202, {"request_id": "r1"}), *replies)
    ran = typed("calamari run rbd ls -l")
    assert (ran.status, ran.out) == (2, "a\nb\n")
    assert scripted.calls[-1].path.endswith("output?offset=2")


def test_a_secret_comes_from_standard_input_or_a_file_and_never_from_a_word(
    scripted, typed, tmp_path
):
    (file := tmp_path / "password").write_text(" from a file\n")
    scripted.listen((200, {}))
    for more in ("--password hunter2", "--password=hunter2", "--pasword=hunter2"):
        assert typed(f"calamari user create ann {more}").status == 2
    assert not scripted.calls
    typed("calamari user create ann", stdin="typed\n")
    typed(f"calamari user create ann --password-file {file}")
    passwords = [json.loads(call.body)["password"] for call in scripted.sent("POST")]
    assert passwords == ["typed", " from a file"]


def test_the_audit_trail_of_calamari_ctl_hides_the_value_of_a_secret_option():
    line = ["option", "set", "global", "mgr/dashboard/GRAFANA_API_PASSWORD"]
    assert hidden([*line, "hunter2"]) == [*line, "(hidden)"]
    line[-1] = "ms_dpdk_token"
    assert hidden([*line, "hunter2"]) == [*line, "(hidden)"]


@pytest.mark.parametrize("verb", ["lost", "destroy", "purge"])
@pytest.mark.parametrize("more", ["", "--confirm 2"])
def test_an_osd_is_not_given_up_without_its_number_once_more(scripted, typed, verb, more):
    assert (
        typed(f"calamari osd {verb} 1 {more} --json").json["error"]["code"]
        == "confirmation_required"
    )


@pytest.mark.parametrize("line", ["pool delete data", "pool rm 1 --confirm 1"])
def test_a_pool_is_deleted_only_by_its_name_and_with_a_confirmation(scripted, typed, line):
    unused = {"dependents": [], "counts": {}, "unknown": [], "hidden": [], "in_use": False}
    scripted.listen(
        ONE, (200, [{"id": 1, "name": "data"}]), (200, {}), (200, unused | {"confirm": None})
    )
    assert typed(f"calamari {line}").status == 1
    assert {call.command for call in scripted.calls} == {"GET"}


def test_a_name_that_is_also_the_id_of_another_object_is_refused(scripted, typed):
    scripted.listen((200, [{"id": 1, "username": "2"}, {"id": 2, "username": "ann"}]))
    assert "ambiguous" in typed("calamari user remove 2").err
    assert not scripted.sent("DELETE")


def test_accepting_an_accepted_key_changes_nothing_unless_it_is_another_key(scripted, typed):
    key = 200, {"status": "accepted", "fingerprint": "aa"}
    scripted.listen(key)
    ran = typed("calamari key accept n1 --detailed-exitcode")
    assert (ran.status, ran.out.startswith("Nothing to change")) == (0, True)
    scripted.listen(key, (400, {"code": "invalid", "detail": "Transition"}))
    assert typed("calamari key accept n1 --fingerprint bb").status == 1


def test_the_list_of_a_pool_that_does_not_exist_is_an_error(scripted, typed):
    scripted.listen(ONE, EMPTY)
    assert typed("calamari rbd list --pool nope").said == ["There is no pool nope"]


@pytest.mark.parametrize(
    ("problem", "said"),
    [
        (
            (404, "Object of type rbd_image with id p/a not found", None),
            "There is no RBD image p/a",
        ),
        (
            (409, "Data would be lost. Set allow_shrink", "allow_shrink"),
            "anyway, add --allow-shrink",
        ),
        ((400, "size: Too small", "size"), "calamari: --size: Too small"),
        ((409, "Run `calamari-ctl host add n1`", None), "Run `calamari host add n1`"),
    ],
)
def test_a_refusal_is_told_in_the_words_of_the_command_line(scripted, typed, problem, said):
    status, detail, field = problem
    scripted.listen(ONE, (status, {"code": "any", "detail": detail, "field": field}))
    assert typed("calamari rbd resize p/a --size 1M").err.endswith(f"{said}\n")


def test_the_status_of_a_silent_cluster_says_so_without_asking_it(scripted, typed):
    row = ONE[1][0] | {"stale": True, "age": 75.2, "health": "HEALTH_OK", "error": None}
    scripted.listen(ONE, (200, row), (404, {"code": "not_found", "detail": "It has no fleet"}))
    out = typed("calamari status").out
    assert "unknown: There is no current report. The last known health is HEALTH_OK" in out
    assert "STALE: the cluster does not report, and the last report is 75 s old" in out
    assert len(scripted.calls) == 3


@pytest.mark.parametrize(
    "line", ["host list", "key list", "event list", "server show n1", "user ls"]
)
def test_no_control_character_reaches_the_terminal(scripted, typed, line):
    names = "id", "name", "addr", "status", "why", "fingerprint", "message", "username"
    row = dict.fromkeys(names, "\x1b[2J\u202e\r") | {"labels": ["\x07"], "daemons": []}
    replies = {"event list": {"results": [row]}, "server show n1": {"agent": row}}
    scripted.listen((200, replies.get(line, [row])))
    out = typed(f"calamari {line}").out
    assert ("\\x1b[2J" in out, out.replace("\n", "").isprintable()) == (True, True)


@pytest.mark.parametrize(
    ("words", "replies", "offered"),
    [
        ("--cluster ''", [ONE], f"{A} ceph"),
        ("pool show ''", [ONE, (200, [{"name": "data"}, {"name": "$(reboot)"}])], "data"),
        ("rbd ls --cluster 44489 --pool d", [TWO, EMPTY, (200, [{"name": "data"}])], "data"),
        ("pool set data --pg-autoscale-mode o", [EMPTY], "off on"),
        ("api get cluster/{fsid}/osd_d", [EMPTY], "cluster/{fsid}/osd_df"),
        ("rbd show ''", [(503, "")], ""),
    ],
)
def test_completion_offers_names_that_are_safe_to_type(scripted, typed, words, replies, offered):
    scripted.listen(*replies)
    assert typed(f"calamari __complete {words}").out.split() == offered.split()


@pytest.mark.parametrize("subject", ["rbd", "fs"])
def test_a_schedule_starts_at_the_next_such_time_of_day(scripted, typed, subject):
    scripted.listen(ONE, (304, ""))
    typed(f"calamari {subject} schedule update 1 --start 02:00")
    assert json.loads(scripted.calls[-1].body)["start"].endswith("T02:00:00+00:00")


def test_an_export_says_that_it_is_only_the_first_page(scripted, typed):
    scripted.listen((200, {"results": [{"id": 1}], "next": "event?cursor=1"}))
    assert "only the first 1 rows" in typed("calamari event list -o csv").err
    assert typed("calamari event list").err == ""
