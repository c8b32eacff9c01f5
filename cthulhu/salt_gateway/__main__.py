"""`python -m salt_gateway`: serve until SIGTERM or SIGINT."""

from __future__ import annotations

import asyncio
import logging
import signal
import sys
from typing import TYPE_CHECKING, Any

from cthulhu.base.watchdog import Watchdog
from cthulhu.config import Config, ConfigError
from cthulhu.monitoring.plugins.discovery import find, function_of

from . import allowed
from .errors import GatewayStartError

if TYPE_CHECKING:
    from .gateway import GatewayServer

log = logging.getLogger("salt_gateway")


def main() -> int:
    """Exit status: 0 after a signal, 1 after a fatal error."""
    watchdog = Watchdog()
    watchdog.start()
    # Only now: on a loaded machine, importing Salt can take longer than the watchdog's timeout
    import salt.config

    from .gateway import GatewayServer

    # Salt has put handlers of its own on the root logger while it was imported
    logging.getLogger("salt.transport").setLevel(logging.CRITICAL)  # MasterLink reports these
    logging.basicConfig(
        stream=sys.stderr,
        format="%(asctime)s %(levelname)s %(name)s: %(message)s",
        level=logging.WARNING,
        force=True,
    )
    try:
        config = Config.load()
        logging.getLogger("salt_gateway").setLevel(config.log_level)
        if not config.salt_config.is_file():
            raise GatewayStartError(f"There is no master configuration {config.salt_config}")
        opts: dict[str, Any] = salt.config.client_config(str(config.salt_config))
        # A client's `interface` is loopback where the master's is 0.0.0.0 or ::
        opts["listens_on"] = salt.config.master_config(str(config.salt_config))["interface"]
        functions = allowed.FUNCTIONS | {function_of(name) for name in find(config.plugin_path)}
        gateway = GatewayServer(config.gateway_socket, opts, watchdog, config.user_id, functions)
        asyncio.run(_serve(gateway))
    except (ConfigError, GatewayStartError, OSError) as error:
        log.critical("%s", error)
        return 1
    return 0


async def _serve(gateway: GatewayServer) -> None:
    stop = asyncio.Event()
    loop = asyncio.get_running_loop()
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, stop.set)
    await gateway.run(stop)


if __name__ == "__main__":
    sys.exit(main())
