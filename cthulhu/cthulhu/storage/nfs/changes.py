"""Plans for changes of NFS exports. The agent makes each of them safe to repeat."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec

from calamari_agent.protocol.nfs_rules import squash_word
from calamari_api.inputs import UNSET
from calamari_api.resources.nfs_export import NfsAccess, NfsExportCreate, NfsExportUpdate, NfsRule
from calamari_api.risks import CLIENTS_DISCONNECTED, Risk

from ...errors import Conflict, Invalid, NotFound, listed
from ...requests.factory import RequestFactory
from ...requests.plan import Opening, Plan, risks_of
from ...requests.query_expectations import AnswerHas
from ..cephfs import ranks
from ..subvolumes import inventory as subvolumes
from ..subvolumes.deletion import overlap
from . import exposure, inventory, values
from .inventory import Access, Export, NfsInventory
from .kinds import ExportChange
from .rows import gateways


class NfsExportRequestFactory(RequestFactory):
    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        place = {**given, **held}
        name = _name(place.get("nfs_cluster", ""), place.get("pseudo_path", ""))
        return exposure.openings(*rules_around(held, given), held.get("security", ()), name)

    def create(self, new: NfsExportCreate) -> Plan:
        pseudo_path = values.path(new.pseudo_path, "pseudo_path")
        access = values.access(Access(), new)
        filesystem, path = self._source(new)
        known = inventory.current(self.view)
        cluster = _cluster(known, new.nfs_cluster)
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
            risks=_risks(known, cluster, pseudo_path, [], access.rules()),
        )

    def update(self, identifier: str, given: NfsExportUpdate) -> Plan | None:
        known = inventory.current(self.view)
        export = known.get(identifier)
        if given.custom_rules and not export.access.custom:
            raise Invalid(
                "Only `ceph nfs export apply` can create custom rules", field="custom_rules"
            )
        access = values.access(export.access, given, given.custom_rules is not False)
        if access == export.access:
            return None
        rules = exposure.rules_after(export.rules, export.access, access)
        before = msgspec.structs.asdict(export.access)
        if export.access.custom:
            _check_custom(export, access, rules, given)
            # This also stops an older agent, which would replace rules that are to be kept
            before |= {"rules": export.rules} if export.rules else {}
        risks = _risks(
            known, export.nfs_cluster, export.pseudo_path, export.rules, rules, export.security
        )
        change = {"export": export.identity, "before": before, "access": access}
        # No `asks`: a stored export does not prove that the gateways have been told.
        return _plan(
            f"Changing the NFS export {export.pseudo_path} of {export.nfs_cluster}",
            ("update", msgspec.to_builtins(change)),
            [],
            risks=[*risks, *self._risks_of_restart(known, export)],
        )

    def delete(self, identifier: str) -> Plan:
        known = inventory.current(self.view)
        export = known.get(identifier)
        return _plan(
            f"Deleting the NFS export {export.pseudo_path} of {export.nfs_cluster}",
            ("rm", {"export": export.identity}),
            ["rm", export.nfs_cluster, export.pseudo_path],
            asks=[AnswerHas(inventory.LIST, {"exports": [export.identity]}, present=False)],
            risks=_risks(known, export.nfs_cluster, export.pseudo_path, export.rules, []),
        )

    def _risks_of_restart(self, known: NfsInventory, export: Export) -> list[Risk]:
        """Return the risk that Ceph has its orchestrator restart the gateways for this update."""
        if not export.filesystem:
            why = "is that of a bucket"
        elif export.lacks_mount_path and (self.view.release or 0) >= 19:
            why = "is from before Ceph 19, and gets another cephx user"
        else:
            return []
        if not gateways(self.view, known)[export.nfs_cluster]:
            return []
        detail = (
            f"This export {why}, so Ceph restarts the gateways of {export.nfs_cluster}. All their "
            "clients then wait for up to 90 seconds"
        )
        return [Risk.of(CLIENTS_DISCONNECTED, detail, [f"nfs.{export.nfs_cluster}"])]

    def _source(self, new: NfsExportCreate) -> tuple[str | None, str]:
        """The file system and the path in it, or None and the bucket."""
        if new.bucket:
            if "/" in values.plain(new.bucket, "bucket"):
                raise Invalid("Ceph cannot export the bucket of a tenant", field="bucket")
            if not new.bucket[0].isalnum():
                raise Invalid("Must begin with a letter or digit", field="bucket")
            return None, new.bucket
        if new.filesystem:
            name = values.plain(new.filesystem, "filesystem")
            path = values.path(new.path or "/", "path")
            return self._active(name, "filesystem"), path
        field, name = "subvolume", values.plain(new.subvolume, "subvolume")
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


def _cluster(known: NfsInventory, given: str) -> str:
    if not given and len(known.clusters) == 1:
        return known.clusters[0]
    if given in known.clusters:
        return given
    if not known.clusters:
        raise Invalid("There is no NFS cluster: deploy a service of type nfs", field="nfs_cluster")
    raise Invalid(f"Must be one of {listed(known.clusters, 10)}", field="nfs_cluster")


def _require_free(known: NfsInventory, cluster: str, wanted: str) -> None:
    """Ganesha cannot put an export into another one, unless that has a directory for it."""
    if wanted == "/":
        raise Invalid("The pseudo path cannot be /", field="pseudo_path")
    for taken in (each.pseudo_path for each in known.exports if each.nfs_cluster == cluster):
        if taken == wanted:
            raise Conflict(f"{cluster} already exports {wanted}", field="pseudo_path")
        if overlap(taken, wanted):
            raise Conflict(
                f"The path is above or below that of the export {taken}", field="pseudo_path"
            )


def rules_around(
    held: Mapping[str, Any], given: Mapping[str, Any]
) -> tuple[list[NfsRule], list[NfsRule]]:
    """The rules before and after a change; the arguments are those of `openings`."""
    fields = (*values.ACCESS_FIELDS, "custom_rules") if held else ()  # none: a new export
    before, rules = Access(*(held[it] for it in fields)), held.get("rules", [])
    after = values.merged(before, msgspec.convert(given, NfsAccess))
    return rules, exposure.rules_after(rules, before, after)


def _check_custom(export: Export, access: Access, rules: list[NfsRule], given: NfsAccess) -> None:
    if access.custom and rules == export.rules:
        raise Conflict(
            f"No rule of {export.pseudo_path} is known to admit anybody. To replace its rules, give"
            " read_only, squash and clients, and set custom_rules to false",
            field="clients",
        )
    missing = [it for it in values.ACCESS_FIELDS if getattr(given, it) is UNSET]
    if missing and not access.custom:
        raise Conflict(
            f"{export.pseudo_path} has rules that differ between clients. To replace them all, "
            "give read_only, squash and clients",
            field=missing[0],
        )


def _name(cluster: str, pseudo_path: str) -> str:
    return f"{cluster}:{pseudo_path}"


def _risks(
    known: NfsInventory,
    cluster: str,
    pseudo_path: str,
    before: list[NfsRule],
    after: list[NfsRule],
    security: Sequence[str] = (),
) -> list[Risk]:
    name = _name(cluster, pseudo_path)
    risks = risks_of(exposure.openings(before, after, security, name))
    if known.is_behind_proxy(cluster):
        risks += exposure.risks_behind_proxy(before, after, name)
    return risks + exposure.risks_to_clients(before, after, name)


def _plan(
    headline: str, command: tuple[str, Mapping[str, Any]], words: Sequence[str], **more: Any
) -> Plan:
    """`words` follow `ceph nfs export` in the equivalent command line."""
    line = ["ceph", "nfs", "export", *words] if words else []
    commands = [(f"calamari nfs {command[0]}", {**command[1], "__words__": line})]
    return Plan(kind=ExportChange.name, headline=headline, commands=commands, **more)
