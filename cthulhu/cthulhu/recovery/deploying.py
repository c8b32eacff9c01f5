"""Deploys rbd-mirror where Calamari can."""

from __future__ import annotations

from dataclasses import dataclass

from ..foreign_orchestrator.clusters import ForeignClusters


@dataclass(frozen=True)
class Deployer:
    foreign: ForeignClusters
