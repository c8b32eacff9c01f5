"""NFS exports that `ceph nfs export apply` makes, with every field set."""

from __future__ import annotations

import json
from typing import Any

from calamari_demo import processes
from tests.fixtures.nfs import CLUSTER
from tests.fixtures.stack import Calamari

NAMED = ["192.0.2.0/24", "198.51.100.7/32", "build.example.org", "@staff"]
ONE_RULE = {
    "access_type": "NONE",
    "squash": "root_id_squash",
    "clients": [{"addresses": NAMED, "access_type": "rw", "squash": "no_root_squash"}],
}
OPEN = {"access_type": "rw", "squash": "no_root_squash", "clients": []}
CUSTOM = {
    "access_type": "RO",
    "squash": "all_squash",
    "clients": [
        {"addresses": ["192.0.2.0/24"], "access_type": "RW", "squash": "no_root_squash"},
        {"addresses": ["198.51.100.9"], "access_type": "none", "squash": None},
    ],
}
ACCESS_RISKS = ["wider_access", "in_use"]
ACCEPTING = [f"--accept-risk={code}" for code in ACCESS_RISKS]


class ForeignExport:
    def __init__(self, calamari: Calamari, pseudo: str) -> None:
        self.calamari, self.pseudo = calamari, pseudo

    def apply(self, rules: dict[str, Any], **more: Any) -> ForeignExport:
        fsal = {"name": "CEPH", "fs_name": "shared", "sec_label_xattr": "security.selinux"}
        export = {
            "pseudo": self.pseudo,
            "path": "/",
            "security_label": False,
            "protocols": [3, 4],
            "transports": ["TCP", "UDP"],
            "sectype": ["krb5p"],
            "fsal": fsal | {"cmount_path": "/"},
        }
        argv = ["ceph", "-c", self.calamari.cluster.conf, "nfs", "export", "apply", CLUSTER]
        processes.run([*argv, "-i", "-"], stdin=json.dumps(export | rules | more))
        return self

    def dump(self) -> Any:
        found = json.loads(self.calamari.ceph("nfs", "export", "info", CLUSTER, self.pseudo))
        if isinstance(found.get("sectype"), str):  # one type, after a restart of Ceph 16 or 18
            found["sectype"] = [found["sectype"]]
        return found

    def row(self) -> Any:
        def listed() -> Any:
            reply = self.calamari.admin.get(self.calamari.cluster_path("nfs_export"))
            rows = reply.json() if reply.status_code == 200 else []
            return next((row for row in rows if row["pseudo_path"] == self.pseudo), None)

        return self.calamari.wait_for(listed, 60)

    @property
    def path(self) -> str:
        return self.calamari.cluster_path(f"nfs_export/{self.row()['id']}")

    def patch(self, **body: Any) -> Any:
        return self.calamari.admin.patch(self.path, body)
