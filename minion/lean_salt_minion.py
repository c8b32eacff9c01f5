"""A salt-minion that uses less CPU and memory, for Ceph hosts.

Salt has no settings for what is patched here. This runs only in environments that Calamari created,
with the server's version of Salt; `make bench ARGS=idle_host` compares it with the stock minion.

Keep "salt" in its name: Salt forgets a running job whose command line lacks that word.
"""

import asyncio
import functools
import gc
import os
import sys
from typing import Any

import salt.crypt
import salt.loader.lazy
import salt.minion
import salt.scripts
import salt.utils.entrypoints

SECONDS = {
    "cleanup": 2,  # collects jobs that have ended; Salt: five times a second
    "process_queue": 2,  # jobs wait there only when the host has too many processes
    "schedule": 2,
    "state_queue": 10,  # the agent may not apply states
    "gc_collect": 900,
}


def shield_sign_in() -> None:
    """Keep a task that is cancelled from cancelling the sign-in to the master that it waits for.

    All channels share one future for the sign-in. Once that is cancelled, `AsyncAuth.authenticated`
    raises CancelledError for good, and the minion never reaches its master again.
    """
    authenticate = salt.crypt.AsyncAuth.authenticate

    def authenticate_shielded(auth: Any, callback: Any = None) -> Any:
        return asyncio.shield(authenticate(auth, callback))

    salt.crypt.AsyncAuth.authenticate = authenticate_shielded


def main() -> None:
    shield_sign_in()
    add = salt.minion.Minion.add_periodic_callback

    def add_slower(minion: Any, name: str, method: Any, interval: float = 1) -> Any:
        if name == "beacons" and not minion.opts.get("beacons"):
            interval = 10
        return add(minion, name, method, max(interval, SECONDS.get(name, 0)))

    salt.minion.Minion.add_periodic_callback = add_slower
    # The scheduler's time zone lookup needs `cmd`, which is disabled: searching for it, Salt would
    # load all of its modules (45 MB)
    loader = salt.loader.lazy.LazyLoader
    load = loader._load
    loader._load = lambda self, key: key != "timezone.get_offset" and load(self, key)
    # A job creates a dozen loaders, and the constructor of each lists all modules twice
    list_modules = loader._refresh_file_mapping

    def list_modules_from_second_call(self: Any) -> None:
        if "file_mapping" in vars(self):
            list_modules(self)
        else:
            self.file_mapping = {}

    loader._refresh_file_mapping = list_modules_from_second_call

    # Each channel to the master would validate the minion's RSA key again, many times in a sync
    # of the agent. The cache is by the key's text, so a new key takes effect as before.
    private_key = salt.crypt.PrivateKey
    private_key.from_str = staticmethod(functools.lru_cache(1)(private_key.from_str))

    # Each job would read the metadata of all installed packages again
    points = salt.utils.entrypoints
    points.iter_entry_points = functools.lru_cache(None)(points.iter_entry_points)
    # A garbage collection writes to each object, and so copies the pages that processes share
    gc.freeze()
    os.register_at_fork(after_in_child=gc.freeze)
    # systemd restarts it: no second process has to wait for that
    sys.argv.append("--disable-keepalive")
    salt.scripts.salt_minion()


if __name__ == "__main__":
    main()
