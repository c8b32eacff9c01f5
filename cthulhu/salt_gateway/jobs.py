"""The master's job cache. Blocking: called in a thread."""

from __future__ import annotations

from typing import Any

import salt.loader

from .errors import Refusal


class JobCache:
    """Reads job returns through the returner that the master uses as its cache."""

    def __init__(self, opts: dict[str, Any]) -> None:
        self._opts = opts
        self._returners: Any = None

    def get(self, jid: str) -> dict[str, dict[str, Any]]:
        """`{minion: {"return", "success", "retcode"}}` as far as they have returned.

        `success` and `retcode` are None where the cache does not hold them.
        """
        if not isinstance(jid, str) or not jid.isdigit():
            raise Refusal("invalid", f"{jid!r} is not a job id")
        if self._returners is None:
            functions = salt.loader.minion_mods(self._opts, utils=salt.loader.utils(self._opts))
            self._returners = salt.loader.returners(self._opts, functions)
        found = self._returners[f"{self._opts['master_job_cache']}.get_jid"](jid)
        return {
            minion: {key: item.get(key) for key in ("return", "success", "retcode")}
            for minion, item in found.items()
        }
