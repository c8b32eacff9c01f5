"""Values of options that turn a protection off, or that slow a cluster down on purpose."""

from __future__ import annotations

import re
from typing import NamedTuple

from ...cluster.advisories import MULTISITE_OPTION

OFF = r"(?i:false|no|off)|0*\.?0*"
ON = rf"(?!(?:{OFF})$).*"
CEPHX = "anybody who reaches the cluster's network can read and delete all data"


class Harm(NamedTuple):
    name: str
    value: str
    """Both are patterns."""
    effect: str
    is_grave: bool = True


HARMS = (
    Harm("auth_(cluster|service)_required", "none", CEPHX),
    Harm("auth_client_required", "none", "no client can log in to daemons that require cephx"),
    Harm(
        "osd_max_object_size", r"[1-3]?\d{1,6}|\d{1,3}K.*|[1-3]M.*", "OSDs refuse objects of 4 MiB"
    ),
    Harm("osd_max_write_size", "[1-3]", "OSDs refuse writes of 4 MiB"),
    Harm("bluestore_csum_type", "none", "damaged data is written without a checksum to notice it"),
    Harm("bluestore_ignore_data_csum", ON, "clients get damaged data without an error"),
    Harm(
        "osd_find_best_info_ignore_history_les",
        ON,
        "a PG can go on from an outdated replica, and lose writes",
    ),
    Harm(
        "bluestore_debug_omit_(block_device_write|kv_commit)|objectstore_blackhole",
        ON,
        "OSDs discard what clients write",
    ),
    Harm(
        "osd_failsafe_full_ratio",
        r"0*(\.([0-7]\d*)?)?",
        "OSDs stop taking writes long before Ceph warns that they are full",
    ),
    Harm(
        "mon_osd_down_out_interval",
        OFF,
        "the data of an OSD that has failed is never recovered elsewhere",
        is_grave=False,
    ),
    Harm(
        MULTISITE_OPTION,
        ON,
        "a presigned URL gives its holder further rights (CVE-2026-54330). Keep it only as long as "
        "the zones of a multi-site realm, or an S3 client, need it",
        is_grave=False,
    ),
    Harm(
        "ms_inject_(socket_failures|delay_probability|internal_delays)"
        "|osd_debug_inject_dispatch_delay_probability",
        ON,
        "daemons delay or drop messages on purpose",
    ),
    Harm(
        "bluestore_debug_inject_(csum_err_probability|read_err)|bluestore_debug_random_read_err",
        ON,
        "OSDs report errors on purpose",
    ),
)


def harm_of(name: str, value: str) -> Harm | None:
    found = (it for it in HARMS if re.fullmatch(it.name, name) and re.fullmatch(it.value, value))
    return next(found, None)
