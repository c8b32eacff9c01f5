"""Shell completion. The shells ask the program itself, so their scripts outlast an upgrade."""

from __future__ import annotations

import argparse
import re
from collections.abc import Sequence

from .commands.arguments import local
from .commands.calls import Calls
from .commands.command import Command
from .commands.parsers import Parser
from .commands.subjects import Subject
from .errors import ClientError
from .operations import resources
from .rest_transport import RestTransport, saved_cluster

PLAIN = re.compile(r"([\w.@:/+=-]|\{fsid\})+")
"""The shell puts a word into the line without quotes, and others choose the names of objects."""
COMPLETE = "__complete"
SCRIPTS = {
    "bash": f"""\
_calamari() {{
  COMPREPLY=($("$1" {COMPLETE} "${{COMP_WORDS[@]:1:COMP_CWORD}}" 2>/dev/null))
}}
complete -o default -F _calamari calamari
""",
    "zsh": f"""\
_calamari() {{
  local -a found=($("$words[1]" {COMPLETE} "${{(@)words[2,CURRENT]}}" 2>/dev/null))
  if (($#found)); then compadd -a found; else _files; fi
}}
compdef _calamari calamari
""",
    "fish": f"""\
function __calamari_complete
  set -l words (commandline -opc)
  set -l last (commandline -ct)
  $words[1] {COMPLETE} $words[2..] "$last" 2>/dev/null; or __fish_complete_path "$last"
end
complete -c calamari -f -a '(__calamari_complete)'
""",
}


def candidates(parser: Parser, words: Sequence[str]) -> list[str]:
    """What the last word may become. With none, the shell offers files."""
    *before, last = words or [""]
    wanted, position, options = None, 0, argparse.Namespace()
    for word in before:
        option = parser.filled()._option_string_actions.get(word)
        if wanted and word != "=":  # bash splits `--cluster=a` into three words
            options.cluster = (
                word if wanted.dest == "cluster" else getattr(options, "cluster", None)
            )
            wanted = None
        elif option:
            wanted = None if option.nargs == 0 else option
        elif found := parser.find(word):
            parser = parser.commands[found]
        elif word not in ("help", "="):
            position += 1
    places = [each for each in parser.filled()._actions if not each.option_strings]
    if places and places[-1].nargs == "+":
        position = min(position, len(places) - 1)
    if not wanted and last.startswith("-"):
        offered = [name for name in parser._option_string_actions if name.startswith("--")]
    elif action := wanted or next(iter(places[position:]), None):
        named = parser.offers.get(action.dest, ())
        offered = [
            *(action.choices or (_names(named, options) if isinstance(named, str) else named))
        ]
    else:
        offered = []
    return sorted({word for word in offered if word.startswith(last) and PLAIN.fullmatch(word)})


def _names(resource: str, options: argparse.Namespace) -> list[str]:
    """Somebody waits at the prompt, so a server that does not answer at once gives none."""
    if resource == "api":
        return [
            "cluster/{fsid}/" * ("cluster" in listing) + listing["path"]
            for each in resources().values()
            if (listing := each["operations"].get("list"))
        ]
    about = resources()[resource]
    key = about.get("named_by") or about.get("key")
    if not key or "list" not in about["operations"]:
        return []
    keys = [key, "display_name"] if resource == "cluster" else [key]
    try:
        calls = Calls(options, RestTransport(timeout=2), "", saved_cluster)
        rows = calls.read(resource, fields=",".join(keys))
    except ClientError:
        return []
    return [
        str(row[it]) for row in (rows["results"] if "paginated" in about else rows) for it in keys
    ]


def script(options: argparse.Namespace, calls: Calls) -> str:
    print(SCRIPTS[options.shell], end="")
    return SCRIPTS[options.shell]


SHELL = local("SHELL", "One of bash, zsh and fish", choices=SCRIPTS)
TEXT = "Print the completion script of a shell"
SUBJECT = Subject("completion", "", [Command("", arguments=(SHELL,), help=TEXT, run=script)])
