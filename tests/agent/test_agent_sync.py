"""The agent on a host that gets it from Salt, as production does: nothing but `saltutil.sync_all`."""

from __future__ import annotations

import importlib.util
import json
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import REPOSITORY

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_a_synced_minion_has_the_module_its_package_and_the_engine(
    ceph: CephCluster, tmp_path: Path
) -> None:
    host = ceph.hosts[0]
    (tmp_path / "minion").write_text(
        yaml.safe_dump(
            {
                "root_dir": str(tmp_path),
                "cachedir": str(tmp_path / "cache"),
                "pki_dir": str(tmp_path / "pki"),
                "id": host.fqdn,
                "file_client": "local",
                "file_roots": {"base": [str(REPOSITORY / "salt")]},
                "log_file": str(tmp_path / "log"),
                "calamari": {
                    "ceph_conf": [str(host.conf)],
                    "run_dir": str(host.run_dir),
                    "keyring": str(host.etc_dir / "ceph.client.calamari.keyring"),
                },
            }
        )
    )

    def call(*words: str) -> Any:
        program = [sys.executable, str(Path(sys.prefix) / "bin" / "salt-call")]
        options = ["--local", "-c", str(tmp_path), "--out=json", "-l", "critical"]
        done = processes.run([*program, *options, *words], timeout=120)
        return json.loads(done.stdout)["local"]

    synced = call("saltutil.sync_all")
    assert "modules.ceph" in synced["modules"]
    assert "engines.ceph_watch" in synced["engines"]
    assert "utils.calamari_agent.api" in synced["utils"]
    assert [check for check in call("ceph.diagnose") if not check["ok"]] == []
    engine = next(tmp_path.rglob("extmods/engines/ceph_watch.py"))
    spec = importlib.util.spec_from_file_location("synced_engine", engine)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    for name in [name for name in sys.modules if name.startswith("calamari_agent")]:
        del sys.modules[name]
    assert Path(module._import_agent("watch").__file__).is_relative_to(engine.parent.parent)
