"""The planner against `osdmaptool --upmap`, both as whole processes on the same generated files."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from calamari_demo import saved_cluster
from calamari_demo.osd_map import Shape

from .dashboard import newest_ceph
from .report import Report

SMALL = (Shape(144, osds_per_host=12), Shape(432))
BIG, PG_BITS = Shape(10_000), 5
CTL = Path(sys.executable).with_name("calamari-ctl")


def run() -> Report:
    report = Report("balancing", "planning time and result, beside osdmaptool")
    with newest_ceph():
        for shape in (*SMALL, BIG):
            with tempfile.TemporaryDirectory() as place:
                saved_cluster.save(Path(place), shape, PG_BITS)
                _compare(Path(place), shape, report)
    return report


def _compare(directory: Path, shape: Shape, report: Report) -> None:
    name = f"{shape.osds:,} OSDs, {shape.osds << PG_BITS:,} PGs"
    plan = [CTL, "balance", "plan", "--from", directory, "--commands"]
    ours, memory, commands = _measured(plan)
    share, moved = saved_cluster.judge(directory, commands, shape)
    report.rows[f"{name}: Calamari"] = _row(ours, share, moved) | {"MB": memory}
    report.aim(f"{name}: at least 97 % of the most usable space", share >= 0.97)
    if shape is BIG:
        theirs = _measured(["osdmaptool", directory / "osdmap", "--test-map-pgs-dump"])[0]
        report.rows[f"{name}: CPU seconds of one mapping by osdmaptool"] = theirs
        report.aim(f"{name}: at most 10 mappings and 1 GB", ours <= 10 * theirs and memory <= 1000)
        return
    upmap = ["--upmap", directory / "plan", "--upmap-deviation", "1", "--upmap-max", "100000"]
    theirs = _measured(["osdmaptool", directory / "osdmap", *upmap])[0]
    judged = saved_cluster.judge(directory, (directory / "plan").read_text(), shape)
    report.rows[f"{name}: osdmaptool"] = _row(theirs, *judged)
    report.aim(f"{name}: less CPU than osdmaptool", ours < theirs)


def _row(seconds: float, share: float, moved: int) -> dict[str, float]:
    return {
        "CPU seconds": seconds,
        "share of the most": round(share, 3),
        "TiB moved": round(moved / 2**40, 1),
    }


def _measured(words: list[str | Path]) -> tuple[float, int, str]:
    """CPU seconds with its children's, peak megabytes, and the output."""
    with tempfile.TemporaryFile("w+") as out:
        process = subprocess.Popen(words, stdout=out, stderr=subprocess.DEVNULL)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if status:
            raise subprocess.CalledProcessError(process.returncode, words)
        out.seek(0)
        return round(usage.ru_utime + usage.ru_stime, 2), usage.ru_maxrss // 1000, out.read()
