"""`balance plan`: a plan from saved files, which needs no server and no configuration."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from calamari_client import sizes
from calamari_client.commands.output import print_json, tell
from calamari_client.commands.parsers import Parser

WORD = "balance"
HELP = "Plan balancing by bytes from saved files, without a server"
FILES = (
    "The directory with osdmap, pg_dump.json and osd_df.json, as `ceph osd getmap -o osdmap`, "
    "`ceph pg dump -f json` and `ceph osd df -f json` give them"
)


def add_commands(parent: Parser) -> None:
    parser = parent.add_command(WORD, HELP).add_command(
        "plan", "Print how much space balancing would gain, and how much data it would move"
    )
    parser.set_defaults(offline=plan)
    parser.add_argument(
        "--from", dest="source", type=Path, required=True, metavar="DIR", help=FILES
    )
    text = "Move no more than this, in bytes or with a unit such as 10TiB"
    parser.add_argument("--max-bytes", type=_bytes, metavar="N", help=text)
    text = "Print only the commands for Ceph, which start all moves at once"
    parser.add_argument("--commands", action="store_true", help=text)
    parser.add_argument(
        "--json",
        dest="format",
        action="store_const",
        const="json",
        default=argparse.SUPPRESS,
        help="Print one JSON document",
    )


def _bytes(given: str) -> int:
    try:
        return sizes.parse(given, bare_from=0)
    except sizes.NotASize as error:
        raise argparse.ArgumentTypeError(f"{given} {error}") from None


def plan(options: argparse.Namespace) -> None:
    """Raises Invalid."""
    from cthulhu.movement.messages import Reading
    from cthulhu.movement.model import balancing, remarks, saved

    layout = saved.read(options.source)
    found = balancing.plan(layout, options.max_bytes, {})
    commands = [
        f"ceph osd pg-upmap-items {layout.pgid(row)} {' '.join(f'{a} {b}' for a, b in pairs)}"
        if pairs
        else f"ceph osd rm-pg-upmap-items {layout.pgid(row)}"
        for row, pairs in found.entries().items()
    ]
    old_clients = remarks.why_no_upmaps(layout, Reading(b"", b"", b"", b""))
    warnings = [*remarks.warnings_of(layout), *found.remarks(), *filter(None, [old_clients])]
    before, after = (layout.usable(found.steps[index].load) for index in (0, -1))
    fullest = [layout.fill_of(layout.data_of(it)).max() for it in (layout.up, found.placed())]
    if "format" in options:
        figures = {
            "usable_bytes": before,
            "usable_bytes_after": after,
            "bytes_to_move": found.moved,
        }
        print_json(figures | {"commands": commands, "warnings": warnings})
        return
    for warning in warnings:
        tell(f"warning: {warning}", sys.stderr)
    if options.commands:
        sys.stdout.writelines(f"{line}\n" for line in commands)
        return
    print(f"Usable now:         {sizes.rounded(before)} (fullest OSD: {fullest[0]:.1%})")
    print(f"Usable afterwards:  {sizes.rounded(after)} (fullest OSD: {fullest[1]:.1%})")
    print(f"Gain:               {sizes.rounded(after - before)}")
    print(f"To move:            {sizes.rounded(found.moved)} in {len(commands)} PGs")
    if commands:
        print("--commands prints the moves. Turn Ceph's balancer off first, or it undoes them.")
    else:
        print("No move is worth its cost.")
