"""`python -m calamari_sim`: start a simulation, or control a running one (docs/dev/simulator.md)."""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import json
import logging
import signal
import sys
from pathlib import Path

from calamari_sim.control import Shape, tell
from calamari_sim.minion import Master, load_key_once
from calamari_sim.script import Action, BadAction, read_script
from calamari_sim.simulation import Simulation

log = logging.getLogger("calamari_sim")


def main(argv: list[str] | None = None) -> int:
    """Exit status 0, or 2 for an invalid request."""
    parser = argparse.ArgumentParser(
        prog="calamari_sim", description="Simulated Ceph hosts for a real salt-master."
    )
    shape = Shape()
    parser.add_argument("--dir", type=Path, required=True, help="keys, journals, control socket")
    parser.add_argument("--master", help="ADDRESS:PUBLISH_PORT of a salt-master on this machine")
    parser.add_argument("--hosts", type=int, default=shape.hosts, help="total (%(default)s)")
    parser.add_argument("--clusters", type=int, default=shape.clusters, help="(%(default)s)")
    parser.add_argument("--osds-per-host", type=int, default=shape.osds_per_host)
    parser.add_argument("--answer-after", type=float, default=0.0, help="response delay in seconds")
    parser.add_argument("--manage", action="store_true", help="let Calamari create OSDs")
    parser.add_argument("--script", type=Path, help="TOML file of [[action]] tables")
    parser.add_argument(
        "--tell",
        nargs="+",
        metavar="WORD",
        help="to a running simulation: status, or e.g. osd_fails cluster=… osd=…",
    )
    given = parser.parse_args(argv)
    logging.basicConfig(
        level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s", stream=sys.stdout
    )
    # Salt logs an error for each host whose minion key is pending
    logging.getLogger("salt").setLevel(logging.CRITICAL)
    given.dir.mkdir(mode=0o700, parents=True, exist_ok=True)
    directory = given.dir.resolve()
    if given.tell:
        return _tell(directory, given.tell)
    if not given.master:
        parser.error("--master is required")
    address, _, port = given.master.partition(":")
    shape = Shape(
        given.hosts, given.clusters, given.osds_per_host, given.answer_after, given.manage
    )
    if not port.isdigit() or not 0 < shape.clusters <= shape.hosts or shape.osds_per_host < 0:
        parser.error("--master must be ADDRESS:PORT, and --hosts at least --clusters")
    try:
        script = read_script(given.script) if given.script else []
    except BadAction as error:
        parser.error(str(error))
    load_key_once()
    asyncio.run(_run(shape, Master(address, int(port)), directory, script))
    return 0


async def _run(shape: Shape, master: Master, directory: Path, script: list[Action]) -> None:
    """Until SIGINT or SIGTERM."""
    simulation = Simulation(shape, master, directory)
    log.info(
        "%d hosts of %d clusters, all with the minion key %s",
        len(simulation.nodes),
        len(simulation.clusters),
        simulation.fingerprint,
    )
    work = asyncio.create_task(simulation.run(script))
    for number in (signal.SIGINT, signal.SIGTERM):
        asyncio.get_running_loop().add_signal_handler(number, work.cancel)
    try:
        with contextlib.suppress(asyncio.CancelledError):
            await work
    finally:
        simulation.close()


def _tell(directory: Path, words: list[str]) -> int:
    asked = {"do": words[0], **dict(word.partition("=")[::2] for word in words[1:])}
    try:
        answer = asyncio.run(tell(directory, asked))
    except OSError as error:
        print(f"No simulation is running in {directory}: {error}", file=sys.stderr)
        return 2
    if not answer.pop("ok"):
        print(answer["error"], file=sys.stderr)
        return 2
    if answer:
        print(json.dumps(answer, indent=2))
    return 0


raise SystemExit(main())
