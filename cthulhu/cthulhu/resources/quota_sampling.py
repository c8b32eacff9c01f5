"""How complete the list of quotas is."""

from __future__ import annotations

from calamari_api.resources.quota import KINDS
from calamari_api.resources.quota_sampling import QuotaSamplingRow
from cthulhu.manager import Manager
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource
from cthulhu.storage.usage.scopes import visible


class QuotaSamplingResource(ListedResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[QuotaSamplingRow]:
        return manager.quotas.statuses(manager.cluster(fsid or "").view, visible(KINDS, query))


RESOURCE = QuotaSamplingResource()
