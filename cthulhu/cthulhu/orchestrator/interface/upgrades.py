"""The interface's methods for upgrades."""

from __future__ import annotations

from typing import Any

import msgspec

from .completion import Completion
from .features import hidden


class UpgradeStatusSpec(msgspec.Struct):
    """How far an upgrade is."""

    in_progress: bool = False
    target_image: str | None = None
    """On hosts without containers: the version"""
    services_complete: list[str] = []
    """Types of daemons that all have the new version"""
    which: str = "<unknown>"
    """What is being upgraded, if not everything"""
    progress: str | None = None
    message: str = ""
    is_paused: bool = False


class UpgradeMethods:
    @hidden
    def upgrade_available(self) -> Completion[list[str]]:
        """The versions to which the cluster can be upgraded now, the newest first."""
        raise NotImplementedError

    def upgrade_check(
        self, image: str | None = None, version: str | None = None
    ) -> Completion[str]:
        """What an upgrade to this version would change."""
        raise NotImplementedError

    def upgrade_ls(
        self, image: str | None = None, tags: bool = False, show_all_versions: bool = False
    ) -> Completion[dict[str, Any]]:
        """Those as `versions`; with `show_all_versions` all that exist, with `tags` those as `tags`."""
        raise NotImplementedError

    def upgrade_start(
        self,
        image: str | None = None,
        version: str | None = None,
        daemon_types: list[str] | None = None,
        hosts: str | None = None,
        services: list[str] | None = None,
        limit: int | None = None,
    ) -> Completion[str]:
        """Of everything, or of so many daemons of these types, hosts or services."""
        raise NotImplementedError

    def upgrade_pause(self) -> Completion[str]:
        raise NotImplementedError

    def upgrade_resume(self) -> Completion[str]:
        raise NotImplementedError

    def upgrade_stop(self) -> Completion[str]:
        raise NotImplementedError

    def upgrade_status(self) -> Completion[UpgradeStatusSpec]:
        raise NotImplementedError
