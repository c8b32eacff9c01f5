"""What `make release-check ARGS='--only NAME'` runs for the stages and jobs of 2.2.0."""

from __future__ import annotations

import re

SUCCESSORS = {
    "storage": "rbd cephfs nfs s3 cephx mirroring safeguards secrets usage declared",
    "block": "rbd cephx",
    "file-and-object": "cephfs nfs s3",
    "safeguards-in-pages": "safeguards/test_page_*",
    "managed-hosts": "mirroring/test_mirrored_clusters.py secrets/test_secrets_in_specs.py",
    "several-kinds": "usage declared",
    "pages": "*/test_page_* web_ui",
    "extended": "*",
    "extended-pages": "*/test_page_* web_ui",
    "command-line": "client",
    "every-operation": "connections/test_every_operation.py",
    "series": "prometheus metrics/test_connected_graphs.py",
    "pages-of-connections": "connections/test_page_* cephadm/test_page_*",
    "confined": "connections/test_life_of_a_connection.py",
    "smart": "checkup/test_connected_cluster.py",
    "paced-removal": "disks/test_rack_disk_swap.py",
    "new-keys": "upgrades/test_upgrade_of_keys.py",
    "image": "container",
    "cephadm-by-key": "cephadm/test_cephadm_by_key.py",
    "python-3.9": "agent/test_python_3_9.py",
    "install": "packages/test_upgrade_of_the_packages.py standby/test_server_and_standby.py",
    "disk-guard": "disks/test_disk_guard.py",
    "power-cuts": "managed_hosts/test_power_cuts.py",
    "crashes": "*/test_kill_* standby demo/test_restart_* api/test_generated_calls.py",
    "kills": "*/test_kill_*",
    "restarts": "demo/test_restart_*",
    "generated-calls": "api/test_generated_calls.py",
}
"""The others have become suites of the same name."""


def translated(name: str) -> list[str]:
    name = re.sub("-(16|18|20)$", "", name)
    return SUCCESSORS.get(name, name).split()
