"""Applies a cluster spec."""

from __future__ import annotations

from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import server

DOCUMENTATION = """
module: cluster_spec
short_description: Apply a cluster spec
description:
  - Stores the spec as the desired state, and returns before Calamari has carried it out.
  - A spec that is stored already is applied again if the cluster differs from it.
  - Check mode returns the C(plan), and C(--diff) prints it.
extends_documentation_fragment: calamari.ceph.server
options:
  name:
    description: The name of the declared cluster.
    type: str
    required: true
  spec:
    description: The cluster spec, as a mapping or in YAML. Set C(no_log) if it has secrets.
    type: raw
    required: true
  accept_risks:
    description: The risks to accept, such as C(formats_disks). The server refuses any other.
    type: list
    elements: str
    default: []
"""
EXAMPLES = """
- name: Apply a spec that adds OSDs
  calamari.ceph.cluster_spec:
    name: prod
    spec: "{{ lookup('ansible.builtin.file', 'prod.yaml') }}"
    accept_risks: [formats_disks]
"""
RETURN = """
plan:
  description: The steps that are not done yet, with their C(headline) and C(risks).
  returned: success, or if a risk is not accepted
  type: list
  elements: dict
risks:
  description: The risks of the plan, with their C(code), C(detail) and C(accept).
  returned: success, or if a risk is not accepted
  type: list
  elements: dict
notes:
  description: The server's remarks on the plan.
  returned: success
  type: list
"""
OPTIONS = {
    "name": {"required": True},
    "spec": {"type": "raw", "required": True},
    "accept_risks": {"type": "list", "elements": "str", "default": []},
}


def converge(module: AnsibleModule, client: Any) -> dict[str, Any]:
    from calamari_client import ApiError
    from calamari_client.risks import remaining

    path = f"cluster_spec/{quote(module.params['name'], safe='')}"
    body, accepted = {"document": module.params["spec"]}, module.params["accept_risks"]
    draft = client.post(f"{path}/plan", body).data
    if "risks" not in draft:
        module.fail_json(msg="This server does not check the risks of a spec. Upgrade Calamari")
    steps = [step for step in draft["plan"] if not step["done"]]
    result = {"plan": steps, "risks": draft["risks"], "notes": draft["notes"]}
    if not (draft["difference"] or steps):
        return {**result, "changed": False}
    lines = [" ".join([step["headline"], *(f"[{r}]" for r in step["risks"])]) for step in steps]
    result["diff"] = {"prepared": "\n".join([draft["difference"], *lines])}
    if module.check_mode:
        if risks := remaining(draft["risks"], accepted):
            module.warn(server.refusal_of(risks))
        return {**result, "changed": True}
    # Without `plan_id`, which would accept all risks of a plan that nobody has reviewed
    body |= {"accept_risks": accepted, "version": draft["version"] - 1}
    try:
        return {**result, "changed": client.put(path, body).changed}
    except ApiError as error:
        server.fail(module, error, plan=steps)


if __name__ == "__main__":
    server.run(OPTIONS, converge)
