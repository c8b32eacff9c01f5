"""Reads anything of the REST API."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import server

DOCUMENTATION = """
module: info
short_description: Read from Calamari's REST API
description: Returns C(data), and with C(stale) whether that is only the last known state.
extends_documentation_fragment: calamari.ceph.server
options:
  path:
    description: Below C(/api/v2/), or below the cluster. All pages of a list are read.
    type: str
    required: true
  cluster:
    description: The name or fsid of a cluster.
    type: str
  query:
    description: Filters and other parameters. With C(limit) or C(page), only that page is read.
    type: dict
    default: {}
"""
EXAMPLES = """
- name: List the OSDs that are down
  calamari.ceph.info:
    cluster: prod
    path: osd
    query: {up: "false"}
  register: down_osds
"""
RETURN = """
data:
  description: The object at the path, or the rows of a list.
  returned: success
  type: raw
stale:
  description: Whether C(data) is only the last known state.
  returned: success
  type: bool
"""
OPTIONS = {"path": {"required": True}, "cluster": {}, "query": {"type": "dict", "default": {}}}


def read(module: AnsibleModule, client: Any) -> dict[str, Any]:
    path, cluster, query = (module.params[name] for name in OPTIONS)
    path = server.below(cluster, path) if cluster else path
    reply = client.send("GET", path, query=query)
    data = reply.data
    if isinstance(data, dict) and {"results", "next"} <= data.keys():
        has_more = data["next"] and not {"limit", "page"} & query.keys()
        data = list(client.rows(path, **query)) if has_more else data["results"]
    return {"changed": False, "data": data, "stale": reply.stale}


if __name__ == "__main__":
    server.run(OPTIONS, read)
