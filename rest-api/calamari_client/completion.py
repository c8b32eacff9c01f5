"""Shell completion. The shells ask the program itself, so their scripts outlast an upgrade."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from .commands.calls import Calls
from .commands.parsers import Group, add_command
from .lazy_parser import LazyParser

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


def candidates(parser: LazyParser, words: Sequence[str]) -> list[str]:
    """What the last word may become. With none, the shell offers files."""
    *before, last = words or [""]
    for word in before:
        for action in parser._actions:
            if isinstance(action, argparse._SubParsersAction) and word in action.choices:
                parser = action.choices[word]
    options = parser.filled()._option_string_actions
    if before and before[-1] in options and options[before[-1]].nargs != 0:
        found = list(options[before[-1]].choices or ())
    elif last.startswith("-"):
        found = [name for name in options if name.startswith("--")]
    else:
        found = [
            it for each in parser._actions if not each.option_strings for it in each.choices or ()
        ]
    return sorted(word for word in found if word.startswith(last))


def script(options: argparse.Namespace, calls: Calls) -> str:
    print(SCRIPTS[options.shell], end="")
    return SCRIPTS[options.shell]


def add_commands(group: Group) -> None:
    made = add_command(group, "completion", script, "Print the completion script of a shell", False)
    made.add_argument("shell", choices=SCRIPTS)
