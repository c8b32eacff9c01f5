"""Sends a generated change through one of the entry points, and never accepts a risk."""

from __future__ import annotations

import io
import os
import re
import shlex
from contextlib import redirect_stderr, redirect_stdout

import yaml

from calamari_client.commands.breakdown import _commands
from calamari_client.commands.fix_lines import fix_line
from calamari_client.main import main
from tests.fixtures.playbooks import Ansible, environment_for

ACCEPTED, REFUSED, INVALID = "accepted", "refused", "invalid"
_REFUSAL = re.compile(r"accept[-_]risk|confirm")
_DECLARED = {"size": "size", "min_size": "min_size", "quota_max_bytes": "quota"}
"""The fields of a pool that a cluster spec has."""


class EntryPoints:
    """Each way returns the outcome, and what Calamari has said."""

    def __init__(self, site, directory, monkeypatch):
        self.site, self._directory = site, directory
        environment = environment_for(site)
        for name in environment.keys() - os.environ.keys():
            monkeypatch.setenv(name, environment[name])
        self._ansible = Ansible(directory, environment)

    def ways_for(self, call):
        resource, identifier = call.object
        if call.method == "PATCH" and "pg_num" in call.body:
            # A command would wait for the new PGs, which Ceph does not move while some are degraded
            return [self.rest, self.bulk]
        ways = [self.rest, self.client]
        if self._words(call, "calamari-ctl")[0] == "calamari-ctl":
            ways.append(self.ctl)
        if resource in ("pool", "osd") and identifier and call.method != "POST":
            ways.append(self.bulk)
        if resource == "pool" and call.method == "PATCH" and call.body.keys() <= _DECLARED.keys():
            ways += [self.spec, self.ansible]
        return ways

    def rest(self, call):
        path = self.site.cluster_path(call.path)
        if isinstance(call.body, str):
            return self.client(call)
        reply = self.site.admin.request(call.method, path, call.body)
        return _outcome(reply.status_code < 400, reply.text)

    def bulk(self, call):
        resource, identifier = call.object
        objects = [{"id": int(identifier), **(call.body or {})}]
        reply = self.site.admin.request(call.method, self.site.cluster_path(resource), objects)
        return _outcome(reply.status_code == 202 and not reply.json()["failed"], reply.text)

    def client(self, call):
        return _run(self._words(call, "calamari")[1:])

    def ctl(self, call):
        done = self.site.server.ctl(*self._words(call, "calamari-ctl")[1:], check=False)
        return _outcome(done.returncode == 0, done.stderr)

    def spec(self, call):
        file = self._directory / "spec.yaml"
        file.write_text(self._document(call))
        try:
            return _run(["apply", "-f", str(file), "--wait", "40"])
        finally:
            self.site.admin.post("cluster_spec/site/release")

    def ansible(self, call):
        options = {"name": "site", "spec": self._document(call)}
        try:
            self._ansible.module("cluster_spec", options)
        except AssertionError:
            return _outcome(False, self._ansible.output)
        finally:
            self.site.admin.post("cluster_spec/site/release")
        return ACCEPTED, ""

    def _document(self, call):
        name = self.site.admin.get(self.site.cluster_path(call.path)).json()["name"]
        pool = {"name": name} | {_DECLARED[field]: value for field, value in call.body.items()}
        if "quota" in pool:
            pool["quota"] = f"{pool['quota']}B"
        head = {"name": "site", "fsid": self.site.fsid, "external": True}
        return yaml.safe_dump(head | {"storage": {"pools": [pool]}})

    def _words(self, call, program):
        if isinstance(call.body, str):
            (file := self._directory / "map.txt").write_text(call.body)
            return [program, "crush", "map", "set", "--file", str(file)]
        if call.method == "DELETE" and call.object[0] == "config_option":  # its id is two words
            return [program, "option", "unset", *call.object[1].rsplit(":", 1)]
        return shlex.split(fix_line(call._asdict(), _commands(), program, None))


def _run(words):
    with redirect_stdout(io.StringIO()) as output, redirect_stderr(output):
        status = main(words)
    return _outcome(status == 0, output.getvalue())


def _outcome(has_succeeded, said):
    return ACCEPTED if has_succeeded else REFUSED if _REFUSAL.search(said) else INVALID, said
