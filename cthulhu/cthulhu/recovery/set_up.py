"""The set-up of a plan: peering, daemons, schedules, and the mirroring of its images."""

from __future__ import annotations

from .deploying import Deployer
from .reading import Reading
from .run import Run


def has_new_images(reading: Reading) -> bool:
    """Return whether an automatic set-up could mirror a further image."""
    return False


def advance(run: Run, deployer: Deployer) -> None:
    """Take the next step, and end the operation when none is left."""
    run.operation.end("Nothing was set up")
