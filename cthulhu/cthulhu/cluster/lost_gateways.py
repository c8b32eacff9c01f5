"""LostGateways: the gateways that should run, and have stopped reporting to the manager."""

from __future__ import annotations


class LostGateways:
    """cephadm raises its own check only when it is not busy, which can take as long as an upgrade."""

    def __init__(self) -> None:
        self.hosts: dict[str, str] = {}
        """By the name of each gateway."""
