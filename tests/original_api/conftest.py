from __future__ import annotations

import pytest

from tests.fixtures.stack import Calamari

Ids = dict[str, str]


@pytest.fixture(scope="module")
def ids(calamari: Calamari) -> Ids:
    """Something that is there, for each kind of id."""
    admin = calamari.admin
    fsid = calamari.fsid

    def first(path: str, key: str = "id") -> str:
        rows = admin.get(path).json()
        assert rows, path
        return str(rows[0][key])

    made = admin.post(f"cluster/{fsid}/osd/0/command/scrub")
    request = made.json()["request_id"]
    calamari.wait_for_request(request)
    fqdn = next(row["fqdn"] for row in admin.get("server").json() if row["managed"])
    logs = admin.get(f"server/{fqdn}/log")
    return {
        "fsid": fsid,
        "user": str(admin.get("user/me").json()["id"]),
        "request": request,
        "node": first(f"cluster/{fsid}/crush_node"),
        "rule": first(f"cluster/{fsid}/crush_rule"),
        "crush_type": first(f"cluster/{fsid}/crush_type"),
        "pool": first(f"cluster/{fsid}/pool"),
        "osd": "0",
        "mon": first(f"cluster/{fsid}/mon", "name"),
        "option": "mon_max_pg_per_osd",
        "fqdn": fqdn,
        "minion": fqdn,
        "log": logs.json()[0] if logs.status_code == 200 and logs.json() else "dpkg.log",
    }
