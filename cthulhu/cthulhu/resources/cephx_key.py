"""A cephx user's key, sealed for the process that asks: cthulhu cannot read it."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.cluster.command_output import typed
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource, body_as
from cthulhu.rpc.cephx_keys import SealedKey
from cthulhu.storage.cephx import users
from cthulhu.storage.cephx.protection import require_unprotected


class _Asked(msgspec.Struct):
    user: str
    public_key: str


class CephxKeyResource(PostOnlyResource):
    name = "cephx_key"

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        view = manager.cluster(fsid or "").view
        asked = body_as(attributes, _Asked)
        known = users.current(view)
        known.get(asked.user)
        require_unprotected(asked.user, known.own, "user")
        reply = users.ask(
            view, "calamari cephx export", entity=asked.user, public_key=asked.public_key
        )
        return Result(200, typed(reply, SealedKey))


RESOURCE = CephxKeyResource()
