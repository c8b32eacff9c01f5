"""Plans for creating, changing and deleting buckets."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator, Mapping
from typing import Any

import msgspec

from calamari_api.common import ConfirmedRemoval, Deletion
from calamari_api.inputs import UNSET
from calamari_api.resources import bucket as api
from calamari_api.resources.bucket import BucketRow, BucketUpdate
from calamari_api.resources.preview import Warned
from calamari_api.resources.s3_user import S3Restriction, S3UserRow
from calamari_api.risks import IN_USE, Risk

from ...cluster import dependents, s3_gateways
from ...cluster.command_output import typed
from ...cluster.confirmation import deletion_of, require_confirmed
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound, listed
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Opening, Plan, risks_of
from . import buckets, documents, lifecycle_changes, policy_changes, quota_risks, users
from .garbage import ClusterFull
from .gateways import require_gateway
from .plans import command, plan, quota_changes, quota_warnings, quota_words, require
from .user_changes import unprotected

_NAME = re.compile(r"(?!.*(\.\.|\.-|-\.))(?![0-9.]+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")
_RESERVED = ("admin", "auth", "swift")
"""The gateway serves its other APIs at these paths."""


class ObjectLocked(Conflict):
    code, title = "object_lock", "The bucket has object lock"


class _Contents(msgspec.Struct):
    instance: str
    owner: str
    object_lock: bool
    used_bytes: int | None
    entries: int | None
    restrictions: list[S3Restriction] = []


class BucketRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    @staticmethod
    def openings(held: Mapping[str, Any], given: Mapping[str, Any]) -> list[Opening]:
        bucket = held.get("id") or _id_of(given.get("name", ""), given.get("owner", ""))
        found = policy_changes.openings(bucket, held, given["policy"]) if "policy" in given else []
        if held and (owner := given.get("owner")) not in (None, held.get("owner")):
            message = f"{owner} gets the bucket and its objects"
            found.append(Opening("owner", str(owner), message, (f"bucket {bucket} to {owner}",)))
        return found

    def create(self, new: api.BucketCreate) -> Plan:
        identifier, owner, lock = id_of_new(new.name, new.owner), new.owner, new.object_lock
        tenant, name = buckets.names_of(identifier)
        row = BucketRow(identifier, name, tenant, owner, versioning=lock, object_lock=lock)
        change = self._with_documents(row, new)
        settings = list(_settings(row, change))
        require_gateway(self.view)
        user = self._owner(owner)
        if buckets.inventory(self.view).find(identifier):
            raise Conflict(f"The bucket {identifier} exists already", field="name")
        if user.max_buckets and (user.buckets or 0) >= user.max_buckets:
            most = max(user.max_buckets, 0)
            raise Conflict(f"{owner} may have {most} buckets: raise its max_buckets", field="owner")
        line = _aws("create-bucket", row, *["--object-lock-enabled-for-bucket"] * lock)
        creation = command("bucket create", line, bucket=identifier, owner=owner, object_lock=lock)
        made = _plan(f"Creating the bucket {identifier}", identifier, [creation, *settings], owner)
        made.risks += risks_of(self.openings({}, change.given()))
        made.risks += _risks_of_documents(row, change)
        return made

    def update(self, identifier: str, change: BucketUpdate) -> Plan | None:
        row = buckets.inventory(self.view).get(identifier)
        change = self._with_documents(row, change)
        commands, owner = list(_settings(row, change)), change.owner or row.owner
        if owner and owner != row.owner:
            commands.insert(0, self._change_owner(row, owner))
        if not commands:
            return None
        require(identifier, row.restrictions, "update")
        made = _plan(f"Changing the bucket {identifier}", identifier, commands, row.owner, owner)
        made.risks += risks_of(self.openings(msgspec.structs.asdict(row), change.given()))
        made.risks += _risks_of_documents(row, change)
        made.risks += quota_risks.of_bucket(self.view, row, change)
        if owner != row.owner:
            made.risks.append(_risk_to_former_owner(row))
        made.warnings = list(quota_warnings(row, change))
        return made

    def delete(self, identifier: str) -> Plan:
        return self.remove(identifier, ConfirmedRemoval())

    def remove(self, identifier: str, arguments: ConfirmedRemoval) -> Plan:
        found = _contents(self.view, identifier)
        purge = found.entries != 0
        if purge and found.object_lock:
            raise ObjectLocked(
                f"{identifier} has object lock and is not empty. Calamari never purges such a "
                "bucket: delete its versions with an S3 client once their locks have ended"
            )
        require_confirmed(_deletion(self.view, identifier, found), arguments.confirm)
        line = ["radosgw-admin", "bucket", "rm", f"--bucket={identifier}"]
        line += ["--purge-objects"] * purge
        removal = command(
            "bucket rm", line, bucket=identifier, instance=found.instance, purge=purge
        )
        made = _plan(f"Deleting the bucket {identifier}", identifier, [removal], found.owner)
        if reason := s3_gateways.why_deletions_wait(self.view.osd_map):
            made.warnings = [Warned("confirm", reason)]
        return made

    def abort_uploads(self, identifier: str, arguments: api.BucketAbortUploads) -> Plan | None:
        row = buckets.inventory(self.view).get(identifier)
        require(identifier, row.restrictions, "update")
        if row.uploads == 0:
            return None
        if reason := s3_gateways.why_deletions_wait(self.view.osd_map):
            raise ClusterFull(reason)
        line = _aws("abort-multipart-upload", row, "--key", "KEY", "--upload-id", "UPLOAD_ID")
        # A time instead of an age, so that a repeated attempt spares uploads that began since
        idle_before = time.time() - arguments.older_than
        target = {"bucket": identifier, "instance": row.instance}
        abort = command("bucket abort-uploads", line, **target, idle_before=idle_before)
        headline = f"Aborting unfinished uploads of the bucket {identifier}"
        return _plan(headline, identifier, [abort], row.owner)

    def _with_documents(self, row: BucketRow, given: BucketUpdate) -> BucketUpdate:
        """Checks the policy and the lifecycle, and leaves out each that the bucket has already."""
        change = msgspec.structs.replace(given, policy=UNSET, lifecycle=UNSET)
        if given.policy not in (UNSET, row.policy):
            policy = documents.policy_of(given.policy)
            if not documents.same_policy(policy, row.policy):
                policy_changes.check(row, policy)
                change.policy = policy
        if given.lifecycle not in (UNSET, row.lifecycle):
            rules = documents.lifecycle_of(given.lifecycle, row.lifecycle)
            if not documents.same_lifecycle(rules, row.lifecycle):
                lifecycle_changes.check(self.view, row, rules)
                change.lifecycle = rules
        return change

    def _owner(self, uid: str) -> S3UserRow:
        try:
            user = unprotected(users.inventory(self.view).get(uid), "owner")
        except NotFound:
            raise Invalid(f"There is no S3 user {uid}", field="owner") from None
        require(uid, user.restrictions, "add_bucket", "owner")
        if user.suspended:
            raise Conflict(f"{uid} is suspended and cannot own a new bucket", field="owner")
        return user

    def _change_owner(self, row: BucketRow, owner: str) -> Command:
        require(row.id, row.restrictions, "owner", "owner")
        if self._owner(owner).tenant != row.tenant:
            raise Invalid("The new owner must be in the bucket's tenant", field="owner")
        dependents.require_unused(self.view, "bucket", row.id, row.id, field="owner")
        line = ["radosgw-admin", "bucket", "chown", f"--bucket={row.id}", f"--uid={owner}"]
        return command("bucket chown", line, bucket=row.id, instance=row.instance, owner=owner)


def id_of_new(name: str, owner: str) -> str:
    """A bucket is in its owner's tenant, which `name` may repeat."""
    tenant = users.names_of(owner)[0]
    given, name = buckets.names_of(name)
    if not _NAME.fullmatch(name):
        raise Invalid(
            "Must be 3 to 63 lower-case letters, digits, dots and dashes, with a letter or digit "
            "at both ends and beside each dot. It must not look like an IP address",
            field="name",
        )
    if name in _RESERVED:
        raise Invalid(f"The name {name} is reserved for Ceph", field="name")
    if given not in ("", tenant):
        raise Invalid(f"{owner} is not in the tenant {given}", field="name")
    return _id_of(name, owner)


def _id_of(name: str, owner: str) -> str:
    tenant, name = users.names_of(owner)[0], buckets.names_of(name)[1]
    return f"{tenant}/{name}" if tenant else name


def deletion(view: ClusterView, identifier: str) -> Deletion:
    return _deletion(view, identifier, _contents(view, identifier))


def _deletion(view: ClusterView, identifier: str, found: _Contents) -> Deletion:
    clients = dependents.damaged(view, "bucket", identifier).names()
    return deletion_of(identifier, found.used_bytes, found.entries, clients)


def _contents(view: ClusterView, identifier: str) -> _Contents:
    contents = typed(buckets.ask_about(view, identifier, "contents"), _Contents)
    require(identifier, contents.restrictions, "delete")
    return contents


def _risks_of_documents(row: BucketRow, change: BucketUpdate) -> Iterator[Risk]:
    if isinstance(change.lifecycle, dict):
        yield from lifecycle_changes.risks(row, change.lifecycle)
    if row.instance and (change.policy is None or isinstance(change.policy, str)):
        yield from policy_changes.risks_to_clients(row, change.policy)


def _risk_to_former_owner(row: BucketRow) -> Risk:
    grantees = sorted({each.grantee for each in row.acl or ()})
    detail = f"The clients of {row.owner} would lose access to {row.id}"
    if grantees:
        detail += f". Ceph also resets its ACL, which grants access to {listed(grantees, 3)}"
    return Risk.of(IN_USE, detail, [f"bucket {row.id} by {it}" for it in (row.owner, *grantees)])


def _settings(row: BucketRow, change: BucketUpdate) -> Iterator[Command]:
    """The commands for the settings that differ. Those that only the gateway checks come first."""

    def setting(name: str, value: object, line: list[str], **more: object) -> Command:
        # A new bucket has no instance yet
        target = {"bucket": row.id, "instance": row.instance, "owner": row.owner}
        return command(f"bucket {name}", line, **target, value=value, **more)

    if (policy := change.policy) is not UNSET:
        put = _aws("put-bucket-policy", row, "--policy", str(policy))
        line = put if policy else _aws("delete-bucket-policy", row)
        yield setting("policy", policy, line, before=row.policy)
    if (rules := change.lifecycle) is not UNSET:
        option = "--lifecycle-configuration", json.dumps(rules)
        put = _aws("put-bucket-lifecycle-configuration", row, *option)
        line = put if rules else _aws("delete-bucket-lifecycle", row)
        yield setting("lifecycle", rules, line, before=row.lifecycle)
    if change.versioning not in (UNSET, row.versioning):
        if row.object_lock and not change.versioning:
            raise Conflict("Object lock needs versioning", field="versioning")
        status = "Enabled" if change.versioning else "Suspended"
        line = _aws("put-bucket-versioning", row, "--versioning-configuration", f"Status={status}")
        yield setting("versioning", status, line)
    retention, had = change.retention, msgspec.to_builtins(row.retention)
    if retention is not UNSET and msgspec.to_builtins(retention) != had:
        if not row.object_lock:
            raise Conflict("A retention needs a bucket with object lock", field="retention")
        lock: dict[str, Any] = {"ObjectLockEnabled": "Enabled"}
        if retention:
            default = {"Mode": retention.mode.upper(), "Days": retention.days}
            lock["Rule"] = {"DefaultRetention": default}
        option = "--object-lock-configuration", json.dumps(lock)
        yield setting("lock", lock, _aws("put-object-lock-configuration", row, *option))
    if limits := quota_changes(row if row.instance else None, change):
        require(row.id, row.restrictions, "quota", next(iter(limits)))
        yield setting("quota", limits, quota_words("bucket", f"--bucket={row.id}", limits))


def _aws(verb: str, row: BucketRow, *options: str) -> list[str]:
    return ["aws", "s3api", verb, "--bucket", row.name, *options]


def _plan(headline: str, identifier: str, commands: list[Command], *owners: str | None) -> Plan:
    return plan(headline, commands, ["bucket", identifier], [each for each in owners if each])
