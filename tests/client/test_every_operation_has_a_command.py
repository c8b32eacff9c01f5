"""The commands follow the table of operations, and the table follows the API."""

from __future__ import annotations

import copy
import re
from collections import Counter

import pytest

from calamari_client import operations, retries
from calamari_client.commands.parsers import Parser
from calamari_client.commands.subjects import add_subjects, all_commands
from calamari_client.main import SUBJECTS
from calamari_client.operations import resources
from calamari_rest.views.schema import openapi_document
from tools.client_reference.commands import commands_of

pytestmark = pytest.mark.usefixtures("web_in_process")

WITHOUT_A_COMMAND = {
    r".* (.*/)?metrics(/.*)?": "graphs and boards are for the browser",
    r"(GET|POST) auth/log(in|out)|GET stream": "sessions and the stream are for the browser",
    r"POST preview/commands": "--ask uses it",
    r"PUT user/\{id\}": "it is the same as PATCH",
    r"(PATCH|DELETE) (cluster/\{fsid\}/)?\w+": "a bulk change is the command for each object",
    r".*/command(/\{command\})?": "the original's way to find and name the commands",
    r".*/\{parent\}/.*": "the same as a filter on the parent",
}
OTHER_FORMS = "osd/ok_to_stop", "osd/safe_to_destroy", "server/{id}/log/{path}"
"""Commands use them, but the table has only the plain form."""


def declared():
    for resource, about in resources().items():
        for name, operation in about["operations"].items():
            yield resource, name, operation


@pytest.mark.thorough
def test_the_table_has_the_routes_of_the_api():
    ours = {f"{it['method']} {it['path']}" for _, _, it in declared() if it["path"]}
    ours |= {f"GET {path}" for path in OTHER_FORMS}
    routes = {
        f"{method.upper()} {path.removeprefix('/api/v2/')}"
        for path, methods in openapi_document()["paths"].items()
        for method in methods
    }
    plain = {route.replace("cluster/{fsid}/", ""): route for route in routes}
    advice = "operations.json should be written again: make generate"
    assert ours <= plain.keys(), advice
    missing = [plain[route] for route in plain.keys() - ours]
    unexpected = [it for it in missing if not re.fullmatch("|".join(WITHOUT_A_COMMAND), it)]
    assert unexpected == [], advice


def test_every_operation_has_a_command_that_takes_every_field():
    taken = {}
    for each in all_commands(SUBJECTS):
        fields = each.claimed | {name for it in each.all_arguments for name in it.fields}
        for name in filter(None, (each.operation, *each.covers.split(", "))):
            resource, _, operation = name.rpartition(".")
            taken.setdefault((resource or each.resource, operation), []).append(fields)
    for resource, name, operation in declared():
        if name == "delete" and (resource, "remove") in taken:
            continue  # the same, with options and confirmations
        fields = operation.get("fields", {}).keys()
        assert any(fields <= each for each in taken[resource, name]), (resource, name)


def test_no_command_sends_a_field_that_its_operation_lacks():
    for each in all_commands(SUBJECTS):
        if each.declared["method"] not in ("GET", "DELETE"):
            sent = {name for it in each.all_arguments for name in it.fields} | {*each.fixed}
            assert sent - {"id"} <= each.declared.get("fields", {}).keys(), each.words


def test_no_two_commands_or_options_have_the_same_name():
    commands = all_commands(SUBJECTS)
    assert [words for words, n in Counter(it.words for it in commands).items() if n > 1] == []
    for each in commands:
        words = [it.word for it in each.all_arguments if it.word.startswith("-")]
        assert len(words) == len({*words}), each.words


@pytest.mark.thorough
def test_every_command_prints_its_help():
    add_subjects(parser := Parser(prog="calamari"), SUBJECTS)
    for words, each in commands_of(parser):
        assert each.description in " ".join(each.format_help().split()).replace("- ", "-"), words


@pytest.mark.thorough
def test_a_new_field_verb_and_resource_need_no_edit(monkeypatch, typed, scripted):
    table = copy.deepcopy(resources())
    image = table["rbd_image"]["operations"]
    image["create"]["fields"]["stripe_unit"] = {"kind": "integer", "unit": "bytes"}
    image["sparsify"] = image["flatten"] | {"path": "rbd_image/{id}/command/sparsify"}
    table["new_thing"] = {
        "help": "Things",
        "operations": {"list": table["df"]["operations"]["list"]},
    }
    for module in (
        "operations",
        "retries",
        "commands.subjects",
        "commands.command",
        "commands.calls",
    ):
        monkeypatch.setattr(f"calamari_client.{module}.resources", lambda: table)
    add_subjects(parser := Parser(), SUBJECTS)
    monkeypatch.setattr("calamari_client.main.make_parser", lambda: parser)
    assert "new-thing list" in dict(commands_of(parser))
    for line in ("rbd create p/a --size 1K --stripe-unit 64K", "rbd sparsify p/a"):
        scripted.listen((200, [{"id": "f", "name": "ceph"}]), (304, ""))
        assert typed(f"calamari {line}").out == "Nothing to change\n"
    created, sparsified = scripted.sent("POST")
    assert b'"stripe_unit": 65536' in created.body
    assert sparsified.path.endswith("/rbd_image/p%2Fa/command/sparsify")
    assert "Idempotency-Key" in sparsified.headers


def test_the_client_finds_the_retry_rule_of_every_operation_by_its_path():
    for resource, name, it in declared():
        path = "cluster/f/" * ("cluster" in it) + it["path"].replace("{id}", "1")
        if it["path"]:
            assert retries.rule_for(it["method"], path) == it.get("retry", "always"), (
                resource,
                name,
            )
    for method, path, rule in (
        ("PATCH", "cluster/f/osd", "with_key"),
        ("POST", "cluster/f/pool/1/snapshot", "with_key"),
        ("POST", "cluster/f/rbd_image/p/a/command/flatten", "with_key"),
        ("POST", "cluster/f/rbd_image/p%2Fa/command/of_a_newer_server", "never"),
        ("POST", "cluster/f/of_a_newer_server", "never"),
    ):
        assert retries.rule_for(method, path) == rule, path
    assert operations.operation_of("cli", "create")["retry"] == "never"
