"""The image's health check. It is about the server alone: a cluster that is down does not fail it."""

from __future__ import annotations

import http.client
import ssl
import subprocess
import sys
from collections.abc import Iterator

from cthulhu.config import Config
from cthulhu.rpc.client import LostRemote, RpcClient, RpcError

from . import PORT, https_address

TIMEOUT = 10


def problems(config: Config) -> Iterator[str]:
    words = ["supervisorctl", "status", "calamari:*"]
    listed = subprocess.run(words, capture_output=True, text=True, check=False)
    for line in (listed.stdout + listed.stderr).splitlines():
        if " RUNNING " not in line:
            yield " ".join(line.split())
    try:
        if (status := _status_of_web(config)) != 200:
            yield f"The web process answers with {status}"
    except (OSError, http.client.HTTPException) as error:
        yield f"The web process does not answer: {error}"
    try:
        gateway = RpcClient(config.rpc_socket, timeout=TIMEOUT).status().gateway
        if not gateway.connected:
            yield f"cthulhu cannot reach Salt: {gateway.error}"
    except (LostRemote, RpcError) as error:
        yield f"cthulhu does not answer: {error}"


def _status_of_web(config: Config) -> int:
    host, port = https_address() or ("127.0.0.1", PORT)
    # It is our own port, whose certificate may be for any name. Nothing secret is sent.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection(f"{host}:{port}", timeout=TIMEOUT, context=context)
    # The operator may have limited the names
    name = next(iter(config.allowed_hosts), "*").replace("*", "localhost").lstrip(".")
    connection.request("GET", "/api/v2/info", headers={"Host": name})
    return connection.getresponse().status


if __name__ == "__main__":
    sys.exit("\n".join(problems(Config.load())) or None)
