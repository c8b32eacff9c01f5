"""Runs a module with a client, and turns the client's errors into failures."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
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
        more = {name: getattr(error, name) for name in ("code", "field", "request_id")}
        module.fail_json(msg=str(error), **more)
    module.exit_json(**result)


def below(cluster: str, path: str) -> str:
    return f"cluster/{quote(cluster, safe='')}/{path}"
