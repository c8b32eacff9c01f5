"""Validates command lines of Ceph's tools that users run on a mon host, or on the server itself.

No shell is involved. A user with write permission may change the cluster but not the host:
arguments that access its files, load code, change identity, reach another cluster or use an admin
socket are rejected.
"""

from __future__ import annotations

import contextlib
import functools
import re
import shlex
import subprocess
from collections.abc import Container, Sequence
from dataclasses import dataclass

from calamari_agent.protocol.secret_rule import hidden_words, scope_of_output
from calamari_api.resources.cli import CommandInput, split_command

from ..cluster.view import ClusterView
from ..errors import AgentFailed, CommandNotValid, NotReady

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
        "daemon_output_file",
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
        "mon_dns_srv_name",
        "mon_host",
        "mon_host_override",
        "monhost",
        "monmap",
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
_OWN_OPTIONS = {"rbd": ("path", "secret")}
"""These name a file only for this tool."""
_CLUSTER_SETTINGS = frozenset(
    ["rbd_concurrent_management_ops", "rgw_realm", "rgw_region", "rgw_zone", "rgw_zonegroup"]
)
"""Configuration options that are also ordinary arguments and do not affect the host."""
_LETTERS = {
    "ceph": re.compile("-[hsv]*[cdDikKmMnowW]"),
    "rbd": re.compile("-[cdDfikKmMnw]"),
    "radosgw-admin": re.compile("-[cdDfkKmMno]"),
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
        ["image-cache"],
        ["import"],
        ["import-diff"],
        ["journal", "export"],
        ["journal", "import"],
        ["map"],
        ["merge-diff"],
        ["mirror", "pool", "peer", "bootstrap", "import"],
        ["nbd"],
        ["persistent-cache"],
        ["showmapped"],
        ["unmap"],
        ["watch"],
    ),
    "radosgw-admin": (),
}
"""Prefixes of commands that act on the host. In other positions these words are names."""
_PEER_SET = ["mirror", "pool", "peer", "set"]
"""With the word `key-file`, it stores a file of the host in the cluster."""
_NOT_ON_SERVER = re.compile(r"--(url|remote)(=.*)?|script-package", re.DOTALL)
"""With these, radosgw-admin contacts another cluster, or runs luarocks."""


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
    all option names are rejected except _CLUSTER_SETTINGS. Raises AgentFailed if the command may
    run on the server, and that has no Ceph client.
    """
    names = {view.name, view.conf_name, "ceph"}
    tool, words = program.tool, _without_cluster(program.arguments, names)
    program = Program(tool, words)
    settings: list[Container[str]] = [_servers_settings()] if view.connection else []
    with contextlib.suppress(NotReady):
        settings.append(view.config)
    for word in words:
        if _chooses_on_host(tool, word, settings) or (
            word == "key-file" and _may_begin(words, _PEER_SET)
        ):
            raise CommandNotValid(
                f"{word.partition('=')[0]!r:.100} is not allowed: "
                "it selects files, identity or settings on the host",
                field="command",
            )
        if view.connection and tool == "radosgw-admin" and _NOT_ON_SERVER.fullmatch(word):
            raise CommandNotValid(
                f"{word.partition('=')[0]!r} is not allowed: the command runs on the Calamari "
                "server, and would contact other hosts than those of this cluster",
                field="command",
            )
    for command in _COMMANDS[tool]:
        if _may_begin(words, command):
            raise CommandNotValid(
                f"{' '.join(command)!r} is not allowed: it acts on the host, not on the cluster",
                field="command",
            )
    return program


@functools.cache
def _servers_settings() -> frozenset[str]:
    """The options of the server's own Ceph client, whose release may be newer than the cluster's."""
    argv = ["ceph-conf", "--conf=/dev/null", "--show-config"]
    try:
        shown = subprocess.run(argv, capture_output=True, text=True, timeout=20, check=True).stdout
    except (OSError, subprocess.SubprocessError) as error:
        raise AgentFailed(f"Commands need ceph-common on the Calamari server: {error}") from error
    return frozenset(line.partition(" = ")[0] for line in shown.splitlines())


def _without_cluster(words: Sequence[str], names: set[str]) -> tuple[str, ...]:
    """Drops `--cluster <name>` and `--cluster=<name>` for these names."""
    kept: list[str] = []
    for word in words:
        if kept and kept[-1] == "--cluster" and word in names:
            kept.pop()
        elif word not in {f"--cluster={name}" for name in names}:
            kept.append(word)
    return tuple(kept)


def _chooses_on_host(tool: str, word: str, settings: Sequence[Container[str]]) -> bool:
    if not word.startswith("--"):
        return bool(_LETTERS[tool].match(word))
    name = word[2:].partition("=")[0].replace("-", "_")
    if name in _CLUSTER_SETTINGS:
        return False
    if name in _OPTIONS or _OPTION_PARTS.search(name) or name in _OWN_OPTIONS.get(tool, ()):
        return True
    if name and tool == "ceph" and any(option.startswith(name) for option in _OPTIONS):
        return True  # `ceph` accepts abbreviated options
    bare = name.removeprefix("no_").removeprefix("default_")
    return bare in _OPTIONS or any(name in each or bare in each for each in settings)


def _may_begin(words: Sequence[str], command: Sequence[str]) -> bool:
    """Whether the words may start with this command. Only the tools know which options take a
    value, so a word after an option is tried both as its value and as part of the command. Ceph's
    library removes its own options first, so others may stand between an option and its value."""
    if not command:
        return True
    if words[:1] and words[0] in ("-p", "--pool") and not "".join(words[1:2]).startswith("-"):
        words = words[2:]
    values_due = 0
    for number, word in enumerate(words):
        if word.startswith("-"):
            values_due += "=" not in word
            continue
        if word == command[0] and _may_begin(words[number + 1 :], command[1:]):
            return True
        if not values_due:
            return False
        values_due -= 1
    return False
