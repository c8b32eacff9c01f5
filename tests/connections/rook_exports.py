"""Made-up exports in the two formats of Rook's create-external-cluster-resources.py."""

from __future__ import annotations

import json

USER = "client.healthchecker"
CSI_KEY = "AQBvaBFZAAAAABAAcsiCSIcsiCSIcsiCSIcsiA=="
ADMIN_KEY = "AQBvaBFZAAAAABAAadminADMINadminADMINaA=="
S3_SECRET = "madeUpS3madeUpS3madeUpS3madeUpS3madeUpS3"
OTHER_SECRETS = (CSI_KEY.rstrip("="), ADMIN_KEY.rstrip("="), S3_SECRET)
CERTIFICATE = "-----BEGIN CERTIFICATE-----\n" + f"{'M' * 64}\n" * 70 + "-----END CERTIFICATE-----"


def as_shell(monitor: str, fsid: str, key: str) -> str:
    variables = {
        "ARGS": '"[Configurations]\nnamespace = storage\nformat = bash\n"',
        "CSI_RBD_NODE_SECRET": CSI_KEY,
        "CSI_RBD_NODE_SECRET_NAME": "csi-rbd-node",
        "ROOK_EXTERNAL_FSID": fsid,
        "ROOK_EXTERNAL_USERNAME": USER,
        "ROOK_EXTERNAL_CEPH_MON_DATA": f"node-1={monitor}",
        "ROOK_EXTERNAL_USER_SECRET": key,
        "ROOK_EXTERNAL_ADMIN_SECRET": ADMIN_KEY,
        "RGW_TLS_CERT": CERTIFICATE,
        "RGW_ADMIN_OPS_USER_SECRET_KEY": S3_SECRET,
    }
    return "".join(f"export {name}={value}\n" for name, value in variables.items())


def as_json(monitor: str, fsid: str, key: str) -> str:
    secrets = {
        "rook-csi-rbd-node": {"userID": "csi-rbd-node", "userKey": CSI_KEY},
        "rook-ceph-mon": {"admin-secret": ADMIN_KEY, "fsid": fsid},
        "rook-ceph-operator-creds": {"userID": USER, "userKey": key},
        "rook-csi-cephfs-node": {"adminID": "csi-cephfs-node", "adminKey": CSI_KEY},
        "rgw-admin-ops-user": {"accessKey": "MADEUP", "secretKey": S3_SECRET},
        "ceph-rgw-tls-cert": {"cert": CERTIFICATE},
    }
    endpoints = {"data": f"node-1={monitor}", "mapping": "{}"}
    resources = [{"name": "rook-ceph-mon-endpoints", "kind": "ConfigMap", "data": endpoints}]
    resources += [{"name": name, "kind": "Secret", "data": data} for name, data in secrets.items()]
    return json.dumps(resources) + "\n"
