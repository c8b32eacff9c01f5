from __future__ import annotations

from cthulhu.config import Config

from .wire import EngineSettings


def engine_settings(config: Config) -> EngineSettings:
    return EngineSettings(
        whisper_path=str(config.whisper_path),
        carbon_query=config.carbon_query,
        cluster_servers=config.graphite_cluster_servers,
        processes=config.render_processes,
        seconds=config.render_seconds,
        max_targets=config.render_targets,
        max_points=config.render_points,
    )
