"""The age of mirrored CephFS directories and of RGW zones."""

from __future__ import annotations

import logging
from collections.abc import Sequence

from calamari_api.resources.recovery_plan import WatchedCopy
from calamari_api.verdict import Verdict

from ..cluster.view import ClusterView
from ..errors import Invalid
from . import ages
from . import directories as directory_ages
from . import zones as zone_ages
from .plan import RecoveryPlan

log = logging.getLogger(__name__)


def check_names(directories: Sequence[str], zones: Sequence[str]) -> None:
    """Raise Invalid for a name that cannot be one."""
    for name in directories:
        filesystem, _, path = name.partition(":")
        is_absolute = path.startswith("/") and not {"..", ".snap"} & set(path.split("/"))
        if not (_is_word(filesystem) and is_absolute and path.isprintable()):
            raise Invalid(
                f"{name!r} is not a file system and an absolute path without .. or .snap, "
                "such as home:/projects",
                field="directories",
            )
    for name in zones:
        if not _is_word(name):
            raise Invalid(f"{name!r} is not the name of a zone", field="zones")
    if len(set(map(directory_ages.split, directories))) < len(directories):
        raise Invalid("A directory is named twice", field="directories")
    if len(set(zones)) < len(zones):
        raise Invalid("A zone is named twice", field="zones")


def read_directories(
    plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView
) -> list[WatchedCopy]:
    """Return a row for each of the plan's directories. It raises nothing."""
    try:
        return directory_ages.read(plan, primary, secondary)
    except Exception:  # the last verdicts must not stay as if they were current
        log.exception("Reading the directories of the recovery plan %s", plan.name)
        return _unknown(plan.directories, plan.directory_copies)


def read_zones(
    plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView
) -> list[WatchedCopy]:
    """Return a row for each of the plan's zones. It raises nothing."""
    try:
        return zone_ages.read(plan, primary, secondary)
    except Exception:  # an unexpected reply about a zone must not stop the plan's other checks
        log.exception("Reading the zones of the recovery plan %s", plan.name)
        return _unknown(plan.zones, plan.zone_copies)


def _unknown(names: Sequence[str], last: Sequence[WatchedCopy]) -> list[WatchedCopy]:
    verdict = Verdict.unknown("Reading it has failed. The log of cthulhu has the cause")
    return [ages.row(name, ages.last_copy_time(last, name), verdict) for name in names]


def _is_word(name: str) -> bool:
    return bool(name) and name.isprintable() and not {" ", "/"} & set(name) and name[0] != "-"
