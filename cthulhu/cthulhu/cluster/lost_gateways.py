"""LostGateways: the gateways that should run, and are silent or have ended."""

from __future__ import annotations


class LostGateways:
    """cephadm raises its own check only when it is not busy, which can take as long as an upgrade.
    It raises none for a daemon that has exited with the status 0."""

    def __init__(self) -> None:
        self.hosts: dict[str, str] = {}
        """By the name of each gateway."""
