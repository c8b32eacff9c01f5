"""Prunes `minion_jobs`, where salt-minion keeps every job's return and never removes one."""

from __future__ import annotations

import contextlib
import os
import shutil
import time

from .settings import Settings

KEEP = 3600.0
"""Seconds. The outcomes of changes are in the journal, which is kept longer."""
LIMIT = 5.0
"""Seconds for one pass: an earlier release may have left millions of returns."""


def prune(settings: Settings) -> None:
    """Never raises; the next pass continues."""
    oldest, deadline = time.time() - KEEP, time.monotonic() + LIMIT
    cache = settings.state_dir.parent / "minion_jobs"
    with contextlib.suppress(OSError), os.scandir(cache) as jobs:
        for job in jobs:
            if time.monotonic() > deadline:
                return
            if job.stat(follow_symlinks=False).st_mtime < oldest:
                shutil.rmtree(job.path, ignore_errors=True)
