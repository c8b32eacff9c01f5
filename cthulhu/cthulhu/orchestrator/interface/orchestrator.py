"""Orchestrator: the interface itself, as the newest releases of Ceph and the older ones know it."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from .completion import Completion
from .features import features, hidden
from .hosts import HostMethods
from .osds import OsdMethods
from .services import ServiceMethods
from .upgrades import UpgradeMethods


class Orchestrator(HostMethods, ServiceMethods, OsdMethods, UpgradeMethods):
    """All that can be asked of an orchestrator.

    Methods return at once, with a Completion. Nothing needs to be done for it before `process` has
    got it, so that several operations can be done in one go. What an orchestrator does not support
    raises NotImplementedError; operations that fail end with an OrchestratorError.
    """

    @hidden
    def is_orchestrator_module(self) -> bool:
        return True

    @hidden
    def available(self) -> tuple[bool, str, dict[str, Any]]:
        """Whether it can be reached, why not, and more for those who want to know.

        Answers at once: pages ask for it whenever they are opened.
        """
        raise NotImplementedError

    @hidden
    def get_feature_set(self) -> dict[str, dict[str, bool]]:
        """Method to `{"available": True or False}`. An available one may fail all the same."""
        return features(Orchestrator, type(self))

    @hidden
    def process(self, completions: Iterable[Completion[Any]]) -> None:
        """Take the operations as far as they get without waiting."""
        for completion in completions:
            completion.advance()

    def cancel_completions(self) -> None:
        """Give up what is under way."""
        raise NotImplementedError

    def pause(self) -> None:
        """Make no automatic changes until `resume`."""
        raise NotImplementedError

    def resume(self) -> None:
        raise NotImplementedError
