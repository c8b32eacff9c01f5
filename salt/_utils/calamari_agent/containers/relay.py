"""`relay.py CONF KEYRING`, in a monitor's container: its librados, called by lines of JSON.

The first line has the arguments of `rados.Rados`, each later one `[method, arguments]`. It writes
`["result", value]`, `["error", [errno, message]]` and `["log", arguments]`. Images bring Python 3.6
or later.
"""

import json
import os
import sys
import threading
from typing import Any


def encoded(value: Any) -> bytes:
    return json.dumps(value, default=lambda raw: {"bytes": raw.decode("latin-1")}).encode() + b"\n"


def decoded(line: bytes) -> Any:
    return json.loads(
        line, object_hook=lambda one: one["bytes"].encode("latin-1") if "bytes" in one else one
    )


def main(conf: str, keyring: str) -> None:
    import rados

    write_lock = threading.Lock()

    def reply(kind: str, value: Any) -> None:
        with write_lock:
            sys.stdout.buffer.write(encoded([kind, value]))
            sys.stdout.buffer.flush()

    options = decoded(sys.stdin.buffer.readline())
    options["conffile"], options["conf"]["keyring"] = conf, keyring
    handle = rados.Rados(**options)
    for line in sys.stdin.buffer:
        method, arguments = decoded(line)
        if method == "monitor_log2":
            arguments += [lambda *entry: reply("log", entry), None]
        try:
            reply("result", getattr(handle, method)(*arguments))
        except Exception as error:  # rados' own classes differ between its releases
            reply("error", [getattr(error, "errno", None), str(error)])
    os._exit(0)  # librados' threads would call into a Python that is ending


if __name__ == "__main__":
    main(*sys.argv[1:])
