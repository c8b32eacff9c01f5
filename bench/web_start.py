"""How long a web worker takes to load the application, and how much memory it then has.

`CALAMARI_BENCH_PEER` names an installed clone of another commit, which is measured in turn.
"""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
import time
from pathlib import Path

from .report import Report, Timing

ROUNDS = 15
LOAD = """
import json, resource, sys
import calamari_web.wsgi
ours = [name for name in sys.modules if name.startswith(("cthulhu.", "calamari_agent."))]
print(json.dumps([resource.getrusage(resource.RUSAGE_SELF).ru_maxrss, len(ours)]))
"""


def run() -> Report:
    report = Report("web_start", "a web worker's start, until it has loaded all URLs")
    trees = {"": Path(__file__).parents[1]}
    if peer := os.environ.get("CALAMARI_BENCH_PEER"):
        commit = subprocess.check_output(["git", "-C", peer, "rev-parse", "--short=8", "HEAD"])
        trees[f"{commit.decode().strip()}: "] = Path(peer)
    with tempfile.TemporaryDirectory() as directory:
        config = Path(directory, "calamari.conf")
        key = Path(directory, "secret.key")
        key.write_text("not a secret " * 5)
        key.chmod(0o600)
        config.write_text(f"[calamari]\nstate_dir = {directory}\nrun_dir = {directory}\n")
        # The first round compiles the modules, and is left out
        rounds = [{it: _start(trees[it], config) for it in trees} for _ in range(ROUNDS + 1)][1:]
    for label in trees:
        seconds, memory, modules = zip(*(each[label] for each in rounds), strict=True)
        report.rows[f"{label}start"] = Timing.of(seconds)
        report.rows[f"{label}peak RSS, MB"] = round(max(memory) / 1024, 1)
        report.rows[f"{label}modules of cthulhu and the agent"] = modules[0]
    return report


def _start(tree: Path, config: Path) -> tuple[float, int, int]:
    environment = {"CALAMARI_CONFIG": str(config)}
    began = time.perf_counter()
    output = subprocess.check_output([tree / ".venv/bin/python", "-c", LOAD], env=environment)
    return time.perf_counter() - began, *json.loads(output)
