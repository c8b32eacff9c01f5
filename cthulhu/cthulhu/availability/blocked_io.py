"""The rules about changes that block I/O although each PG has enough OSDs in its CRUSH rule."""

from __future__ import annotations

import re
from collections.abc import Iterator

from calamari_api.risks import CANNOT_CHECK, IN_USE, IO_BLOCKED, PGS_INACTIVE, Risk
from calamari_client import sizes

from ..cluster.osd_map import Pool
from ..cluster.pg_reports import why_figures_are_missing
from ..cluster.space import QuotaUsage, read_quota_usage
from ..errors import NoReply, NotReady, listed
from ..rados.configuration.harmful import OFF
from .change import Change

RECLAIM, RECLAIMING = "auth_allow_insecure_global_id_reclaim", "AUTH_INSECURE_GLOBAL_ID_RECLAIM"


def pause(change: Change) -> Iterator[Risk]:
    """Yield the risk of setting the flag `pause`."""
    is_set = any(given["key"] == "pause" for given in change.arguments_of("osd set"))
    if is_set and not change.before.flag_names >= {"pauserd", "pausewr"}:
        yield Risk.of(IO_BLOCKED, "With the flag pause, no client can read or write", ["pause"])


def quotas(change: Change) -> Iterator[Risk]:
    """Yield a risk for each pool that takes writes now, and would exceed its quota."""
    tighter = [(old, new) for old, new in change.kept_pools if _has_tighter_quota(old, new)]
    if not tighter:
        return
    for old, _ in tighter:
        if why := why_figures_are_missing(change.view, str(old.id)):
            raise NotReady(f"The usage of pool {old.name} is not known. {why}")
    try:
        usage = read_quota_usage(change.view)
    except NoReply as error:
        raise NotReady(f"The manager was asked for the pools' usage, but {error.detail}") from error
    for old, new in tighter:
        used = usage.get(old.id, QuotaUsage(0, 0))
        if (excess := _excess(new, used)) and not _excess(old, used):
            detail = f"Pool {old.name} holds {excess}, so all writes to it would be blocked"
            yield Risk.of(IO_BLOCKED, detail, [f"pool {old.name}"])


def min_size_before_replicas(change: Change) -> Iterator[Risk]:
    """Yield the risk of a `min_size` that applies before the further replicas exist."""
    for old, new in change.kept_pools:
        if new.min_size > old.size:
            detail = (
                f"I/O would stop on each PG of pool {old.name} until it has {new.min_size} "
                "replicas. Raise size first, and min_size when the backfill has ended"
            )
            yield Risk.of(PGS_INACTIVE, detail, [f"pool {old.name}"])


def osds_kept_down(change: Change) -> Iterator[Risk]:
    """Yield the risk of marking OSDs down that `noup` keeps from coming back."""
    marked = {int(osd) for given in change.arguments_of("osd down") for osd in given["ids"]}
    kept = sorted(osd for osd in marked if "noup" in change.before.flags_of_osd(osd))
    if kept and not (verdict := change.view.check_stop(kept)).is_ok:
        names = [f"osd.{osd}" for osd in kept]
        detail = f"With the flag noup, {listed(names, 5)} would stay down. {verdict.reason}"
        yield Risk.of(CANNOT_CHECK if verdict.is_unknown else PGS_INACTIVE, detail, names)


def old_clients(change: Change) -> Iterator[Risk]:
    """Yield the risk of forbidding the insecure reclaim of global ids while clients rely on it."""
    for given in change.arguments_of("config set"):
        is_forbidden = given["name"] == RECLAIM and re.fullmatch(OFF, given["value"])
        if is_forbidden and (check := change.view.health.checks.get(RECLAIMING)):
            clients = listed([line.message for line in check.detail], 3)
            yield Risk.of(IN_USE, f"Old clients could not log in again: {clients}", [RECLAIM])


def _has_tighter_quota(old: Pool, new: Pool) -> bool:
    pairs = (
        (old.quota_max_bytes, new.quota_max_bytes),
        (old.quota_max_objects, new.quota_max_objects),
    )
    return any(after and (after < before or not before) for before, after in pairs)


def _excess(pool: Pool, used: QuotaUsage) -> str:
    """Return the usage that reaches a quota, with that quota; empty if there is room."""
    if 0 < pool.quota_max_bytes <= used.num_bytes:
        return (
            f"{sizes.rounded(used.num_bytes)} with a quota of {sizes.rounded(pool.quota_max_bytes)}"
        )
    if 0 < pool.quota_max_objects <= used.num_objects:
        return f"{used.num_objects} objects with a quota of {pool.quota_max_objects}"
    return ""
