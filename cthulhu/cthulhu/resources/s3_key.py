"""The secret of an S3 key, sealed for the process that asks: cthulhu cannot read it."""

from __future__ import annotations

from calamari_api.resources.s3_key import S3KeyInput
from cthulhu.cluster.command_output import typed
from cthulhu.errors import Invalid, NotFound
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource
from cthulhu.rpc.s3_keys import SealedS3Key
from cthulhu.storage.s3 import gateways, users
from cthulhu.storage.s3.user_changes import unprotected


class S3KeyResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, asked: S3KeyInput, caller: Caller
    ) -> Result:
        view = manager.cluster(fsid or "").view
        if not asked.public_key:
            raise Invalid("A secret is only sent sealed for a public key", field="public_key")
        user = unprotected(users.inventory(view).get(asked.user), "user")
        key = asked.access_key or next((it.access_key for it in user.keys if not it.subuser), None)
        if not any(each.access_key == key for each in user.keys):
            raise NotFound(f"{user.id} has no key {key or 'of its own'}", field="access_key")
        reply = gateways.ask(
            view, "key export", uid=user.id, access_key=key, public_key=asked.public_key
        )
        return Result(200, typed(reply, SealedS3Key))


RESOURCE = S3KeyResource()
