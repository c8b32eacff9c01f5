"""Runs a module with a client, and turns the client's errors into failures."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NoReturn
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

OPTIONS = {"url": {}, "token": {"no_log": True}, "ca_file": {"type": "path"}}


def run(options: dict[str, Any], work: Callable[[AnsibleModule, Any], dict[str, Any]]) -> None:
    module = AnsibleModule({**OPTIONS, **options}, supports_check_mode=True)
    try:
        from calamari_client import Client, ClientError
    except ImportError:
        module.fail_json(msg=missing_required_lib("calamari_client"))
    try:
        client = Client(**{name: module.params[name] for name in OPTIONS})
        result = work(module, client)
    except ClientError as error:
        fail(module, error)
    module.exit_json(**result)


def fail(module: AnsibleModule, error: Any, **more: Any) -> NoReturn:
    """End the task with an error of the client."""
    more |= {name: getattr(error, name) for name in ("code", "field", "request_id")}
    if risks := getattr(error, "risks", ()):
        more |= {"msg": refusal_of(risks), "risks": risks}
    module.fail_json(**{"msg": str(error), **more})
    raise AssertionError("fail_json has returned")


def refusal_of(risks: Sequence[Mapping[str, Any]]) -> str:
    """Return the risks, with what the task needs in order to go on."""
    from calamari_client.risks import advised

    details = ". ".join(risk["detail"].removesuffix(".") for risk in risks)
    entries = advised((risk["code"], risk["accept"]) for risk in risks)
    return f"{details}. To do it anyway, add to the task's accept_risks: {json.dumps(entries)}"


def below(cluster: str, path: str) -> str:
    return f"cluster/{quote(cluster, safe='')}/{path}"
