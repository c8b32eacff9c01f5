"""Monitor options that affect pools."""

from __future__ import annotations

from ...cluster.view import ClusterView
from ...errors import CalamariError, NotReady


def number(view: ClusterView, name: str, default: int) -> int:
    """A numeric mon option. Raises NotReady while the configuration is unknown."""
    try:
        return int(float(view.config.get(name, default)))
    except (TypeError, ValueError, OverflowError):
        return default


def is_on(value: object) -> bool:
    return value is True or str(value).lower() in ("true", "1", "yes")


def allows(view: ClusterView, option: str) -> bool:
    """Whether a `mon_allow_*` option is on; a release that lacks it allows the action. Our copy may
    be a minute old, so a "no" is checked again; on a wrong "yes" the monitors refuse."""
    try:
        if is_on(view.config.get(option, True)):
            return True
    except NotReady:
        return True
    try:
        now = view.call("ceph.get_cluster_object", view.fsid, "config")
    except CalamariError:
        return False
    return is_on(now["data"].get(option, False))
