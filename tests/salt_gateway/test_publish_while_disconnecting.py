"""A job that arrives just as salt-master is found dead is refused as not published."""

from __future__ import annotations

import asyncio
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest

from salt_gateway.errors import Refusal
from salt_gateway.master import MasterLink


def test_it_is_refused_with_master_down(tmp_path: Path) -> None:
    link = MasterLink({"sock_dir": str(tmp_path)}, Mock(), Mock(), Mock())
    link._client = Mock()

    async def scenario() -> None:
        # Python 3.11 runs what `wait_for` is given an iteration later; newer ones at once
        asyncio.get_running_loop().call_soon(link.close)
        link._client.run_job_async = lambda *_, **__: asyncio.sleep(0, {"minions": []})
        await link.publish(["node1"], "test.ping", [], {}, "1" * 20)

    with pytest.raises(Refusal) as refused:
        asyncio.run(scenario())
    assert refused.value.code == ("master_down" if sys.version_info < (3, 12) else "no_minion")
