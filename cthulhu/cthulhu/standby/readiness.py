"""Readiness: whether this standby could serve the hosts if it took over now."""

from __future__ import annotations

from typing import Final

import gevent

from ..base.active_file import ActiveFile
from ..errors import GatewayError, GatewayUnavailable
from ..remote.gateway import Gateway

PING_EVERY: Final = 2.0


class Readiness:
    """No host uses a standby's salt-master, so only a request of our own shows that it hangs."""

    def __init__(self, gateway: Gateway, file: ActiveFile) -> None:
        self._gateway = gateway
        self._file = file
        self._unanswered = "salt-master has not answered yet"

    @property
    def problem(self) -> str:
        """Empty if it is ready."""
        without_keepalived = "keepalived is not running with Calamari's configuration"
        return (
            self._gateway.error
            or self._unanswered
            or ("" if self._file.is_read_by_keepalived() else without_keepalived)
        )

    def ping_forever(self) -> None:
        """For a greenlet of its own: a ping that hangs must not delay a takeover."""
        while True:
            try:
                self._gateway.call("ping")
                self._unanswered = ""
            except (GatewayError, GatewayUnavailable) as error:
                self._unanswered = str(error)
            gevent.sleep(PING_EVERY)
