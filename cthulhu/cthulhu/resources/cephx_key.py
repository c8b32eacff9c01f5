"""A cephx user's key, sealed for the process that asks: cthulhu cannot read it."""

from __future__ import annotations

from calamari_api.resources.cephx_key import CephxKeyInput
from cthulhu.cluster.agent_commands import ask
from cthulhu.cluster.command_output import typed
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource
from cthulhu.rpc.cephx_keys import SealedKey
from cthulhu.storage.cephx import users
from cthulhu.storage.cephx.protection import require_unprotected


class CephxKeyResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, asked: CephxKeyInput, caller: Caller
    ) -> Result:
        view = manager.cluster(fsid or "").view
        known = users.current(view)
        known.get(asked.user)
        require_unprotected(asked.user, known.own, "user")
        reply = ask(view, "calamari cephx export", entity=asked.user, public_key=asked.public_key)
        return Result(200, typed(reply, SealedKey))


RESOURCE = CephxKeyResource()
