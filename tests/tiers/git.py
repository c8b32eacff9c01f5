"""What the results need to know of the repository."""

from __future__ import annotations

import subprocess
from pathlib import Path

TREE = Path(__file__).resolve().parents[2]
SUMMARY = "tests/release-summary.csv"
WRITTEN_BY_RUNS = (SUMMARY, "bench/results")
UNCOMMITTED = "+"


class UsageError(Exception):
    """A command cannot run. The message says why."""


def git(tree: Path, *words: str) -> str:
    done = subprocess.run(["git", *words], cwd=tree, text=True, capture_output=True)
    if done.returncode:
        raise UsageError(f"git {' '.join(words)} failed: {done.stderr.strip()}")
    return done.stdout.strip()


def current_commit(tree: Path) -> str:
    """Return the abbreviated commit, followed by `+` if there are uncommitted changes."""
    excluded = [f":!{path}" for path in WRITTEN_BY_RUNS]
    changes = git(tree, "--no-optional-locks", "status", "--porcelain", "--", ".", *excluded)
    return git(tree, "rev-parse", "HEAD")[:8] + (UNCOMMITTED if changes else "")


def commits_from(tree: Path, first: str) -> set[str]:
    """Return that commit and all later ones up to HEAD, abbreviated."""
    commit = git(tree, "rev-parse", "--verify", f"{first}^{{commit}}")
    if git(tree, "merge-base", commit, "HEAD") != commit:
        raise UsageError(f"{first} is no ancestor of this commit.")
    later = git(tree, "rev-list", "--ancestry-path", f"{commit}..HEAD").split()
    return {full[:8] for full in [commit, *later]}


def last_release(tree: Path) -> str:
    """Return the commit of the last release."""
    return (tree / "tests/last-release").read_text().strip()
