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


def uncommitted_changes(tree: Path) -> str:
    """Return the lines of `git status` for the changed and the new files."""
    excluded = [f":!{path}" for path in WRITTEN_BY_RUNS]
    return git(tree, "--no-optional-locks", "status", "--porcelain", "--", ".", *excluded)


def current_commit(tree: Path) -> str:
    """Return the abbreviated commit, followed by `+` if there are uncommitted changes."""
    return git(tree, "rev-parse", "HEAD")[:8] + (UNCOMMITTED if uncommitted_changes(tree) else "")


def commits_from(tree: Path, first: str) -> list[str]:
    """Return that commit and all later ones up to HEAD, abbreviated."""
    try:
        commit = git(tree, "rev-parse", "--verify", f"{first}^{{commit}}")
        git(tree, "merge-base", "--is-ancestor", commit, "HEAD")
    except UsageError:
        raise UsageError(f"{first} is neither this commit nor one of its ancestors.") from None
    later = git(tree, "rev-list", "--ancestry-path", f"{commit}..HEAD").split()
    return [full[:8] for full in [commit, *later]]


def last_release(tree: Path) -> str:
    """Return the commit of the last release."""
    return (tree / "tests/last-release").read_text().strip()
