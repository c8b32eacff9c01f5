"""Runs the jobs of the release check, and keeps their record."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from .outcomes import judge

GRACE = 90
"""Seconds for a job's fixtures to end their daemons after an interrupt."""
ENDED = ("passed", "failed")


@dataclass(frozen=True)
class Job:
    """`command` is for a shell, which finds the options that pytest must get in $REPORT."""

    stage: str
    name: str
    command: str
    minutes: float
    """What it takes beside other jobs. It is ended after twice that, plus ten minutes for the images
    that its first run builds."""
    environment: dict[str, str] = field(default_factory=dict)
    allowed_skips: tuple[str, ...] = ()
    """The exact reasons."""

    @property
    def limit(self) -> float:
        return 60 * (2 * self.minutes + 10)


class Check:
    """The record is written after each job, so it says `unfinished` if the check is killed."""

    def __init__(
        self, jobs: Sequence[Job], tree: Path, logs: Path, record: Path, resume: bool = False
    ) -> None:
        self._tree, self._logs, self._file = tree, logs, record
        self._began, self._lock = time.monotonic(), threading.Lock()
        self._running: set[subprocess.Popen] = set()
        self._interrupted = False
        earlier = json.loads(record.read_text()) if record.exists() else {"jobs": {}}
        self._passed_before = {
            name for name, job in earlier["jobs"].items() if job["result"] == "passed"
        }
        self._commit = commit = self._git("rev-parse", "HEAD")
        self._code = "--", ".", ":!bench/results", f":!*{record.name}"
        changed = self._git("status", "--porcelain", *self._code)
        self.record = {
            "commit": commit,
            "uncommitted_changes": bool(changed),
            "seed": int(os.environ.get("CALAMARI_SEED") or int(commit[:6], 16)),
            "started": datetime.now(UTC).isoformat(timespec="seconds"),
            "cores": os.cpu_count(),
            "result": "unfinished",
            "minutes": 0,
            "jobs": {job.name: {"stage": job.stage, "result": "not run"} for job in jobs},
        }
        if resume:
            self._resume(earlier)
        logs.mkdir(parents=True, exist_ok=True)
        self._save()

    def _resume(self, earlier: dict) -> None:
        """Keeps the results of the jobs that have ended. A failed job runs again only if tests have
        changed since, and its failure stays in the record."""
        if (
            self.record["uncommitted_changes"]
            or earlier.get("uncommitted_changes", True)
            or not all(map(_keeps_results, self._changed_since(earlier["commit"])))
        ):
            raise SystemExit("The record is not that of this code, so the check cannot be resumed.")
        self._began -= 60 * earlier["minutes"]
        self.record |= {name: earlier[name] for name in ("commit", "seed", "started")}
        jobs = self.record["jobs"]
        for name, job in earlier["jobs"].items():
            commit, failures = job.get("commit", earlier["commit"]), job.get("earlier_failures", {})
            if name in jobs and job["result"] == "failed" and self._changed_since(commit):
                jobs[name]["earlier_failures"] = failures | {commit: job["problems"]}
            elif job["result"] in ENDED or failures:
                jobs[name] = job

    def _changed_since(self, commit: str) -> list[str]:
        words = "diff", "--name-only", "--no-renames", commit, *self._code, ":!*.md"
        return self._git(*words).splitlines()

    def run(self, jobs: Sequence[Job], at_once: int) -> None:
        """Jobs that did not pass last time come first, so that their failures are known early. Then
        the longest, so that the lanes end at about the same time."""
        jobs = [job for job in jobs if self.record["jobs"][job.name]["result"] not in ENDED]
        order = sorted(jobs, key=lambda job: (job.name in self._passed_before, -job.minutes))
        with ThreadPoolExecutor(at_once) as lanes:
            try:
                list(lanes.map(self._run_job, order))
            except KeyboardInterrupt:
                self._interrupted = True
                for process in list(self._running):
                    _end(process)
                raise

    def finish(self) -> bool:
        results = {job["result"] for job in self.record["jobs"].values()}
        passed = results == {"passed"} and not self.record["uncommitted_changes"]
        self.record["result"] = "passed" if passed else "failed"
        self._save()
        return passed

    def _run_job(self, job: Job) -> None:
        outcomes, log = (self._logs / f"{job.name}.{kind}" for kind in ("jsonl", "log"))
        outcomes.unlink(missing_ok=True)
        environment = {
            **os.environ,
            "CALAMARI_SEED": str(self.record["seed"]),
            "REPORT": f"-p {__package__}.outcomes --outcomes={outcomes}",
            **job.environment,
        }
        with self._lock:
            print(f"{job.name}: started, with its output in {log}", flush=True)
        began = time.monotonic()
        with log.open("w") as output:
            process = subprocess.Popen(
                # A check that was started in the background would pass on an ignored SIGINT
                ["env", "--default-signal=INT", "bash", "-c", job.command],
                cwd=self._tree,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )
        self._running.add(process)
        try:
            status = process.wait(job.limit)
        except subprocess.TimeoutExpired:
            status = None
            _end(process)
        self._running.discard(process)
        found = judge(outcomes, status, job.allowed_skips)
        minutes = round((time.monotonic() - began) / 60, 1)
        if self._interrupted:
            found["result"] = "interrupted"
        with self._lock:
            self.record["jobs"][job.name].update(commit=self._commit, minutes=minutes, **found)
            self._save()
            headline = f"{job.name}: {found['result']} after {minutes} minutes"
            print(headline, *found["problems"], sep="\n  ", flush=True)

    def _save(self) -> None:
        self.record["minutes"] = round((time.monotonic() - self._began) / 60, 1)
        self._file.write_text(json.dumps(self.record, indent=2) + "\n")

    def _git(self, *words: str) -> str:
        return subprocess.check_output(["git", *words], cwd=self._tree, text=True).strip()


def _keeps_results(changed: str) -> bool:
    """A corrected test leaves the product as it has passed. The two exceptions say what it must pass."""
    requirements = "tests/release_check/jobs.py", "tests/releases/"
    return changed.startswith("tests/") and not changed.startswith(requirements)


def _end(process: subprocess.Popen) -> None:
    for number in (signal.SIGINT, signal.SIGKILL):
        try:
            os.killpg(process.pid, number)
            process.wait(GRACE)
            return
        except ProcessLookupError:
            return
        except subprocess.TimeoutExpired:
            continue
