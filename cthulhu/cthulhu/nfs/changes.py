"""Plans for changes of NFS exports. The agent makes each of them safe to repeat."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec

from calamari_agent.nfs.module import squash_word

from ..cephfs import ranks
from ..errors import Conflict, Invalid, NotFound, listed
from ..requests.factory import RequestFactory
from ..requests.plan import Plan, Warned
from ..requests.query_expectations import AnswerHas
from ..subvolumes import inventory as subvolumes
from ..subvolumes.deletion import overlap
from . import inventory, values
from .inventory import Access, Inventory
from .kinds import ExportChange

SOURCES = ("filesystem", "subvolume", "bucket")


class NfsExportRequestFactory(RequestFactory):
    def create(self, attributes: dict[str, Any]) -> Plan:
        pseudo_path = values.path(attributes.get("pseudo_path"), "pseudo_path")
        access = values.access(Access(), attributes)
        filesystem, path = self._source(attributes)
        known = inventory.current(self.view)
        cluster = _cluster(known, attributes.get("nfs_cluster"))
        _require_free(known, cluster, pseudo_path)
        export = {
            "nfs_cluster": cluster,
            "pseudo_path": pseudo_path,
            "filesystem": filesystem,
            "path": path,
        }
        wanted = msgspec.structs.asdict(access)
        words = [
            *("create", "cephfs" if filesystem else "rgw"),
            *(f"--cluster-id={cluster}", f"--pseudo-path={pseudo_path}"),
            *([f"--fsname={filesystem}", f"--path={path}"] if filesystem else [f"--bucket={path}"]),
            *(["--readonly"] if access.read_only else []),
            f"--squash={squash_word(wanted)}",
            *(["--client_addr", *access.clients] if access.clients else []),
        ]
        return _plan(
            f"Creating the NFS export {pseudo_path} of {cluster}",
            ("create", {"export": export, "access": wanted}),
            words,
            asks=[AnswerHas(inventory.LIST, {"exports": [{**export, "access": wanted}]})],
            about=["nfs_export"],
            warnings=_warnings(access),
        )

    def update(self, identifier: str, attributes: dict[str, Any]) -> Plan | None:
        export = inventory.current(self.view).get(identifier)
        given = [name in attributes for name in values.ACCESS_FIELDS]
        access = values.access(export.access, attributes)
        if access == export.access or not any(given):
            return None
        if export.access.custom and not all(given):
            raise Conflict(
                f"{export.pseudo_path} has rules that differ between clients. To replace them all, "
                "give read_only, squash and clients",
                field=values.ACCESS_FIELDS[given.index(False)],
            )
        change = {"export": export.identity, "before": export.access, "access": access}
        # No `asks`: a stored export does not prove that the gateways have been told.
        return _plan(
            f"Changing the NFS export {export.pseudo_path} of {export.nfs_cluster}",
            ("update", msgspec.to_builtins(change)),
            [],
            warnings=_warnings(access),
        )

    def delete(self, identifier: str) -> Plan:
        export = inventory.current(self.view).get(identifier)
        return _plan(
            f"Deleting the NFS export {export.pseudo_path} of {export.nfs_cluster}",
            ("rm", {"export": export.identity}),
            ["rm", export.nfs_cluster, export.pseudo_path],
            asks=[AnswerHas(inventory.LIST, {"exports": [export.identity]}, present=False)],
        )

    def _source(self, attributes: Mapping[str, Any]) -> tuple[str | None, str]:
        """The file system and the path in it, or None and the bucket."""
        given = [field for field in SOURCES if attributes.get(field)]
        if len(given) != 1:
            field = given[-1] if given else "filesystem"
            raise Invalid("Give exactly one of filesystem, subvolume and bucket", field=field)
        field, name = given[0], attributes[given[0]]
        if attributes.get("path") and field != "filesystem":
            raise Invalid("Only the export of a file system has a path", field="path")
        values.plain(name, field)
        if field == "bucket":
            if "/" in name:
                raise Invalid("Ceph cannot look up the bucket of a tenant to export", field=field)
            if not name[0].isalnum():
                raise Invalid("Must begin with a letter or digit", field=field)
            return None, name
        if field == "filesystem":
            path = values.path(attributes.get("path") or "/", "path")
            return self._active(name, field), path
        filesystem = self._active(name.partition("/")[0], field)
        try:
            found = [row.path for row in subvolumes.measured(self.view, [name])]
        except NotFound:
            found = []
        if not found or not found[0]:
            raise Invalid(f"There is no subvolume {name}, or it is not ready", field=field)
        return filesystem, values.plain(found[0], field, "Its path")

    def _active(self, name: str, field: str) -> str:
        """The manager looks the path up, and would block until an MDS answers."""
        ranks.require_serving(ranks.named(ranks.live(self.view), name, field))
        return name


def _cluster(known: Inventory, given: Any) -> str:
    if not given and len(known.clusters) == 1:
        return known.clusters[0]
    if given in known.clusters:
        return str(given)
    if not known.clusters:
        raise Invalid("There is no NFS cluster: deploy a service of type nfs", field="nfs_cluster")
    raise Invalid(f"Must be one of {listed(known.clusters, 10)}", field="nfs_cluster")


def _require_free(known: Inventory, cluster: str, wanted: str) -> None:
    """Ganesha cannot put an export into another one, unless that has a directory for it."""
    if wanted == "/":
        raise Invalid("Must not be / alone", field="pseudo_path")
    for taken in (each.pseudo_path for each in known.exports if each.nfs_cluster == cluster):
        if taken == wanted:
            raise Conflict(f"{cluster} exports {wanted} already", field="pseudo_path")
        if overlap(taken, wanted):
            raise Conflict(f"It would be above or below the export {taken}", field="pseudo_path")


def _warnings(access: Access) -> list[Warned]:
    if access.clients:
        return []
    may = "read" if access.read_only else "read, change and delete"
    return [Warned("clients", f"Everybody who can reach a gateway may {may} the data")]


def _plan(
    headline: str, command: tuple[str, Mapping[str, Any]], words: Sequence[str], **more: Any
) -> Plan:
    """`words` follow `ceph nfs export` in the equivalent command line."""
    line = ["ceph", "nfs", "export", *words] if words else []
    commands = [(f"calamari nfs {command[0]}", {**command[1], "__words__": line})]
    return Plan(kind=ExportChange.name, headline=headline, commands=commands, **more)
