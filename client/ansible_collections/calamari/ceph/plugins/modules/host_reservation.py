"""Reserves a host, or releases it."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import server

DOCUMENTATION = """
module: host_reservation
short_description: Reserve a Ceph host for patching or a reboot
description:
  - A reservation is this task's own if it has the same host, user and reason.
  - Repeating the task extends the reservation, and waits until a new check allows the stop.
extends_documentation_fragment: calamari.ceph.server
options:
  cluster:
    description: The name or fsid of the cluster.
    type: str
    required: true
  host:
    description: Its name as Ceph's daemons report it.
    type: str
    required: true
  state:
    description: C(granted) waits until the host may go down, C(released) until it is back.
    type: str
    choices: [granted, released]
    default: granted
  reason:
    description: Why the host goes down.
    type: str
    default: Ansible
  finished:
    description: With C(released), no reboot is pending. Otherwise Calamari waits for one.
    type: bool
    default: false
  expires_in:
    description: Seconds from the grant until the daemons should be back.
    type: int
    default: 7200
  accept_risks:
    description: The codes of risks that do not hold the host back.
    type: list
    elements: str
    default: []
  wait_timeout:
    description: Seconds to wait. A reservation that is not granted by then is withdrawn.
    type: int
    default: 14400
"""
EXAMPLES = """
- name: Wait until the host may go down
  calamari.ceph.host_reservation:
    cluster: production
    host: "{{ ansible_hostname }}"
  delegate_to: localhost
"""
RETURN = """
reservation:
  description: The reservation as the API shows it, or null if there is none.
  returned: success
  type: dict
"""
OPTIONS = {
    "cluster": {"required": True},
    "host": {"required": True},
    "state": {"choices": ["granted", "released"], "default": "granted"},
    "reason": {"default": "Ansible"},
    "finished": {"type": "bool", "default": False},
    "expires_in": {"type": "int", "default": 7200},
    "accept_risks": {"type": "list", "elements": "str", "default": []},
    "wait_timeout": {"type": "int", "default": 14400},
}


def converge(module: AnsibleModule, client: Any) -> dict[str, Any]:
    from calamari_client import ClientError, OutcomeUnknown
    from calamari_client.reservations import BEFORE_RELEASE, COMPLETE, GRANTED, wait_for

    given = module.params
    path = server.below(given["cluster"], "host_reservation")
    mark = given["host"], client.get("user/me")["username"], given["reason"].strip()
    rows = [row for row in client.rows(path) if not row["ended_at"]]
    row = next((row for row in rows if (row["host"], row["user"], row["reason"]) == mark), None)
    is_held = row is not None and row["state"] in BEFORE_RELEASE and not row["released_at"]
    changed = is_held != (given["state"] == GRANTED)

    def wait(state: str, identifier: str) -> dict[str, Any]:
        return wait_for(
            state,
            lambda: client.get(f"{path}/{identifier}"),
            given["wait_timeout"],
            check=lambda: client.post(f"{path}/{identifier}/check", {}).data,
        )

    if module.check_mode:
        return {"changed": changed, "reservation": row}
    if given["state"] == GRANTED:
        if row is None or changed:
            names = "host", "reason", "expires_in", "accept_risks"
            row = client.post(path, {name: given[name] for name in names}).data
        else:
            client.post(f"{path}/{row['id']}/extend", {"expires_in": given["expires_in"]})
        try:
            row = wait(GRANTED, row["id"])
        except OutcomeUnknown:
            # A host that was granted before may be half patched, and so stays reserved
            if not row["granted_at"]:
                with suppress(ClientError):
                    client.post(f"{path}/{row['id']}/release", {"finished": True})
            raise
    elif row is not None:
        row = client.post(f"{path}/{row['id']}/release", {"finished": given["finished"]}).data
        row = wait(COMPLETE, row["id"]) if row["granted_at"] else row
    return {"changed": changed, "reservation": row}


if __name__ == "__main__":
    server.run(OPTIONS, converge)
