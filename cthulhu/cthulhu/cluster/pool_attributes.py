"""Pool attributes: one table for rows, comparisons and commands."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.pool import NOT_SET

from .osd_map import ERASURE, Pool

FLAGS = (
    "hashpspool",
    "nodelete",
    "nopgchange",
    "nosizechange",
    "noscrub",
    "nodeep-scrub",
    "bulk",
)
PERMANENT = {"allow_ec_overwrites": "ec_overwrites", "allow_ec_optimizations": "ec_optimizations"}
"""Switches of erasure-coded pools that cannot be turned off, with their flags."""
QUOTAS = {"quota_max_objects": "max_objects", "quota_max_bytes": "max_bytes"}
OPTIONS: dict[str, Any] = {
    "target_size_ratio": 0.0,
    "target_size_bytes": 0,
    "pg_num_min": 0,
    "pg_num_max": 0,
    "compression_mode": NOT_SET,
    "compression_algorithm": NOT_SET,
    "compression_required_ratio": 0.0,
}
"""Options that the mons store only when set, with the value that means "not set"."""


def current(pool: Pool) -> dict[str, Any]:
    """The pool's settings under their API names; pg_num and pgp_num are the targets."""
    return {
        "name": pool.name,
        "size": pool.size,
        "min_size": pool.min_size,
        "pg_num": pool.pg_num_goal,
        "pgp_num": pool.pgp_num_goal,
        "crush_ruleset": pool.rule_id,
        "crash_replay_interval": pool.crash_replay_interval,
        "quota_max_objects": pool.quota_max_objects,
        "quota_max_bytes": pool.quota_max_bytes,
        "pg_autoscale_mode": pool.pg_autoscale_mode,
        "applications": sorted(pool.application_metadata),
        **{name: flag in pool.flags for name, flag in PERMANENT.items()},
        "fast_read": pool.fast_read,
        **{flag: flag in pool.flags for flag in FLAGS},
        **{name: pool.options.get(name, unset) for name, unset in OPTIONS.items()},
    }


def type_of(pool: Pool) -> str:
    return "erasure" if pool.type == ERASURE else "replicated"
