"""The rows of the `osd` resource."""

from __future__ import annotations

from calamari_api.resources.osd import OsdRow

from ...cluster.osd_map import Osd, OsdMap
from ...cluster.view import ClusterView
from .commands import valid_more, valid_scrubs


def row_of(view: ClusterView, osd_map: OsdMap, osd: Osd) -> OsdRow:
    metadata = osd_map.metadata_by_id.get(osd.id)
    node = osd_map.osd_node_by_id.get(osd.id)
    return OsdRow(
        id=osd.id,
        uuid=osd.uuid,
        up=bool(osd.up),
        in_=bool(osd.in_),
        reweight=osd.weight,
        server=view.servers.fqdn_of_service(view.fsid, "osd", str(osd.id)),
        pools=osd_map.pools_by_osd.get(osd.id, []),
        valid_commands=valid_scrubs(osd),
        public_addr=osd.public_addr,
        cluster_addr=osd.cluster_addr,
        crush_node_ancestry=osd_map.ancestry.get(osd.id, []),
        backend_partition_path=metadata.backend_partition_path if metadata else None,
        backend_device_node=metadata.backend_device_node if metadata else None,
        osd_data=metadata.osd_data if metadata else None,
        osd_journal=metadata.osd_journal if metadata else None,
        crush_weight=node.crush_weight if node and osd_map.ancestry.get(osd.id) else None,
        device_class=(node.device_class or None) if node else None,
        primary_affinity=osd.primary_affinity,
        destroyed=osd.destroyed,
        more_commands=valid_more(osd),
    )
