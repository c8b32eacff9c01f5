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
    description: The risks that the plan may have, such as C(formats_disk). Any other fails the task.
    type: list
    elements: str
    default: []
"""
EXAMPLES = """
- name: Apply a spec that adds OSDs
  calamari.ceph.cluster_spec:
    name: prod
    spec: "{{ lookup('ansible.builtin.file', 'prod.yaml') }}"
    accept_risks: [formats_disk]
"""
RETURN = """
plan:
  description: The steps that are not done yet, with their C(headline) and C(risks).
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
    path = f"cluster_spec/{quote(module.params['name'], safe='')}"
    body = {"document": module.params["spec"]}
    draft = client.post(f"{path}/plan", body).data
    steps = [step for step in draft["plan"] if not step["done"]]
    result = {"changed": bool(draft["difference"]), "plan": steps, "notes": draft["notes"]}
    if not result["changed"]:
        return result
    lines = [" ".join([step["headline"], *(f"[{r}]" for r in step["risks"])]) for step in steps]
    result["diff"] = {"prepared": "\n".join([draft["difference"], *lines])}
    risks = {risk for step in steps for risk in step["risks"]} - {*module.params["accept_risks"]}
    refusal = f"The plan has risks that are not in accept_risks: {', '.join(sorted(risks))}"
    if risks and module.check_mode:
        module.warn(refusal)
    elif risks:
        module.fail_json(msg=refusal, plan=steps)
    elif not module.check_mode:
        body |= {"plan_id": draft["plan_id"], "version": draft["version"] - 1}
        result["changed"] = client.put(path, body).changed
    return result


if __name__ == "__main__":
    server.run(OPTIONS, converge)
