"""`calamari-ctl status`. Monitoring calls it often, so it imports little."""

from __future__ import annotations

import argparse
import io
from contextlib import nullcontext, redirect_stdout
from typing import Any

from calamari_client.commands import judging
from calamari_client.commands.health import cluster_verdict
from calamari_client.commands.output import tell, verdict_text
from calamari_client.commands.parsers import Parser
from cthulhu.config import Config
from cthulhu.rpc.client import RpcClient

WORD = "status"


def add_commands(parser: Parser) -> None:
    added = parser.add_command(WORD, "Show the status of cthulhu and the clusters")
    added.set_defaults(run=status, audited=False, command=WORD)
    for option in judging.OPTIONS:
        parse: dict[str, Any] = {"type": option.parse} if option.parse else {}
        added.add_argument(option.word, help=option.help, **parse, **option.more)


def status(options: argparse.Namespace, config: Config) -> int:
    """What runs. Raises LostRemote when cthulhu does not.

    Scripts wait for the server with this, so the clusters decide its exit status only on request.
    """
    details = io.StringIO()  # the line for Nagios comes first
    with redirect_stdout(details) if options.nagios else nullcontext():
        verdicts = _print_status(config)
    verdict = judging.worst(verdicts or [judging.unknown("This server knows no cluster now")])
    exit_status = judging.conclude(options, verdict)
    print(details.getvalue(), end="")
    return exit_status if options.nagios or options.fail_on else 0


def _print_status(config: Config) -> list[dict[str, str]]:
    """Returns the verdict of each cluster."""
    if config.standby and not _print_servers(config.standby.name):
        return []
    client = RpcClient(config.rpc_socket, timeout=10)
    service = client.status()
    print(f"cthulhu {service.version}, running since {service.started}")
    gateway = service.gateway
    print(
        "salt gateway: " + ("connected" if gateway.connected else f"not connected: {gateway.error}")
    )
    verdicts = []
    for cluster in client.list("cluster").decode():
        name, verdict = cluster["display_name"], cluster_verdict(cluster)
        print(f"cluster {name} {cluster['id']}, last update {cluster['update_time']}")
        tell(f"  health {verdict_text(verdict)}")
        reason = verdict["reason"] and f"{name}: {verdict['reason']}"
        verdicts.append({"state": verdict["state"], "reason": reason})
    if not verdicts:
        print("no cluster has reported in yet")
    return verdicts


def _print_servers(own: str) -> bool:
    """False on a standby that is waiting: its cthulhu answers no calls."""
    from cthulhu.persistence import management_servers

    rows = management_servers.rows()
    for row in rows:
        state = {
            "active": f"active since {row.active_since}",
            "standby": "standby",
            "no_contact": f"no contact since {row.last_contact}",
        }[row.state]
        here = " (this server)" if row.id == own else ""
        problem = f"; {row.problem}" if row.problem else ""
        print(f"server {row.id} {row.address}{here}: {state}{problem}")
    return not any(row.id == own and row.state == "standby" for row in rows)
