"""Validates command lines of Ceph's tools that users run on a mon host.

No shell is involved. A user with write permission may change the cluster but not the host:
arguments that access its files, load code, change identity, reach another cluster or use an admin
socket are rejected.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Container, Sequence
from dataclasses import dataclass

from calamari_agent.protocol.secret_rule import hidden_words, scope_of_output
from calamari_api.resources.cli import CommandInput, split_command

from ..cluster.view import ClusterView
from ..errors import CommandNotValid, NotReady

MAX_SHOWN = 150

_OPTIONS = frozenset(
    [
        "admin_daemon",
        "admin_socket",
        "chdir",
        "client_id",
        "cluster",
        "conf",
        "conffile",
        "config",
        "daemonize",
        "fsid",
        "host",
        "id",
        "in_file",
        "infile",
        "input_file",
        "key",
        "keyfile",
        "keyring",
        "log_file",
        "mon_host",
        "monhost",
        "name",
        "out_file",
        "outfile",
        "output_file",
        "pid_file",
        "plugin_dir",
        "setgroup",
        "setuser",
        "source_spec",
        "user",
        "watch",
        "watch_channel",
        "watch_debug",
        "watch_error",
        "watch_info",
        "watch_sec",
        "watch_warn",
    ]
)
_OPTION_PARTS = re.compile(r"(^|_)file$|_path$|(^|_)(dir|hook|sock|socket)$")
_CLUSTER_SETTINGS = frozenset(
    ["rbd_concurrent_management_ops", "rgw_realm", "rgw_region", "rgw_zone", "rgw_zonegroup"]
)
"""Configuration options that are also ordinary arguments and do not affect the host."""
_LETTERS = {
    "ceph": re.compile("-[hsv]*[cdDikKmnowW]"),
    "rbd": re.compile("-[cdDfikKmnw]"),
    "radosgw-admin": re.compile("-[cdDfkKmno]"),
}
"""Short options for configuration, identity, files, mons and watching.

`ceph` combines them: `-so/tmp/x` is `-s -o /tmp/x`.
"""
_COMMANDS = {
    "ceph": (["daemon"], ["daemonperf"]),
    "rbd": (
        ["device"],
        ["encryption"],
        ["export"],
        ["export-diff"],
        ["ggate"],
        ["import"],
        ["import-diff"],
        ["journal", "export"],
        ["journal", "import"],
        ["map"],
        ["merge-diff"],
        ["mirror", "pool", "peer", "bootstrap", "import"],
        ["nbd"],
        ["unmap"],
        ["watch"],
    ),
    "radosgw-admin": (),
}
"""Prefixes of commands that act on the host. In other positions these words are names."""


@dataclass(frozen=True)
class Program:
    """A tool of Ceph and its arguments."""

    tool: str
    arguments: tuple[str, ...]

    @property
    def words(self) -> list[str]:
        return [self.tool, *self.arguments]

    @property
    def secret_scope(self) -> str | None:
        return scope_of_output(self.tool, self.arguments)

    def __str__(self) -> str:
        """For display: redacted and truncated."""
        text = shlex.join(hidden_words(self.words, "***"))
        return text if len(text) <= MAX_SHOWN else f"{text[:MAX_SHOWN]}…"


def parse(body: CommandInput) -> Program:
    return Program(*split_command(body.command))


def checked(program: Program, view: ClusterView) -> Program:
    """The program to run, without a redundant `--cluster`. Raises CommandNotValid.

    Ceph's tools accept every configuration option as an argument (`--log-file`, `--plugin-dir`), so
    all option names are rejected except _CLUSTER_SETTINGS.
    """
    names = {view.name, view.conf_name, "ceph"}
    program = Program(program.tool, _without_cluster(program.arguments, names))
    try:
        settings: Container[str] = view.config
    except NotReady:
        settings = ()
    for word in program.arguments:
        if _chooses_on_host(program.tool, word, settings):
            raise CommandNotValid(
                f"{word.partition('=')[0]!r:.100} is not allowed: "
                "it selects files, identity or settings on the host",
                field="command",
            )
    for command in _COMMANDS[program.tool]:
        if _may_begin(program.arguments, command):
            raise CommandNotValid(
                f"{' '.join(command)!r} is not allowed: it acts on the host, not on the cluster",
                field="command",
            )
    return program


def _without_cluster(words: Sequence[str], names: set[str]) -> tuple[str, ...]:
    """Drops `--cluster <name>` and `--cluster=<name>` for these names."""
    kept: list[str] = []
    for word in words:
        if kept and kept[-1] == "--cluster" and word in names:
            kept.pop()
        elif word not in {f"--cluster={name}" for name in names}:
            kept.append(word)
    return tuple(kept)


def _chooses_on_host(tool: str, word: str, settings: Container[str]) -> bool:
    if not word.startswith("--"):
        return bool(_LETTERS[tool].match(word))
    name = word[2:].partition("=")[0].replace("-", "_")
    if name in _CLUSTER_SETTINGS:
        return False
    if name in _OPTIONS or _OPTION_PARTS.search(name) or (tool == "rbd" and name == "path"):
        return True
    if name and tool == "ceph" and any(option.startswith(name) for option in _OPTIONS):
        return True  # `ceph` accepts abbreviated options
    bare = name.removeprefix("no_").removeprefix("default_")
    return name in settings or bare in settings or bare in _OPTIONS


def _may_begin(words: Sequence[str], command: Sequence[str]) -> bool:
    """Whether the words may start with this command. Only the tools know which options take a
    value, so a word after an option is tried both as its value and as part of the command."""
    if not command:
        return True
    if words and words[0] in ("-p", "--pool"):
        words = words[2:]
    after_option = False
    for number, word in enumerate(words):
        if word.startswith("-"):
            after_option = "=" not in word
            continue
        if word == command[0] and _may_begin(words[number + 1 :], command[1:]):
            return True
        if not after_option:
            return False
        after_option = False
    return False
