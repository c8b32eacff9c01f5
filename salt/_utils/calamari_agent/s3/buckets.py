"""Reading, creating and changing buckets. A change names the instance that it was planned for."""

from __future__ import annotations

import errno
import json
import re
from collections.abc import Mapping
from typing import Any

from ..own_commands import Arguments
from ..protocol.problems import CommandError
from . import own_user, quotas, users
from .admin import Admin
from .bucket_access import access_of, block_of
from .restrictions import require, restrictions_of
from .s3_xml import from_xml, to_xml
from .signed import Refused
from .sites import Site

VERSIONED, VERSIONS_SUSPENDED, OBJECT_LOCK = 0x2, 0x4, 0x20
_VERSIONING = {"enabled": VERSIONED, "suspended": VERSIONED | VERSIONS_SUSPENDED}
CHOWN_LIMIT = 6 * 3600.0
INDEXLESS = 1
_ACCOUNT = re.compile("RGW[0-9]{17}")


class Bucket:
    """What the admin API reports about a bucket. `stats` is empty if the gateway has none."""

    def __init__(
        self, site: Site, name: str, stats: Mapping[str, Any], metadata: Mapping[str, Any]
    ) -> None:
        self.name, self.stats, self.info = name, stats, metadata["bucket_info"]
        self.attributes = {each["key"]: each["val"] for each in metadata["attrs"] if each["val"]}
        self.instance: str = self.info["bucket"]["bucket_id"]
        self.owner: str = self.info["owner"]
        self.account = self.owner if _ACCOUNT.fullmatch(self.owner) else None
        self.object_lock = bool(self.info["flags"] & OBJECT_LOCK)
        elsewhere = site.other_group(self.info["zonegroup"])
        is_indexless = self.info.get("index_type") == INDEXLESS
        self.zonegroup = elsewhere or (site.group["name"] if site.group else None)
        # Ceph 18 has an empty index for each bucket of another zone group
        self._is_counted = "usage" in stats and not elsewhere and not is_indexless
        self.has_had_versioning = bool(self.info["flags"] & VERSIONED)
        self.restrictions = restrictions_of(
            site,
            other_zonegroup=elsewhere,
            replicated=not elsewhere and ", ".join(site.peers),
            account_bucket=self.account,
            indexless=is_indexless,
            versioned=self.has_had_versioning and self.usage("num_objects"),
        )

    def usage(self, member: str) -> int | None:
        """The usage as quotas count it. `rgw.none` has only entries of the index."""
        if not self._is_counted:
            return None
        parts = self.stats["usage"].items()
        return sum(int(part.get(member, 0)) for category, part in parts if category != "rgw.none")

    @property
    def stored_bytes(self) -> int | None:
        """The size in the data pools: after the gateway's compression, and without a cloud tier."""
        return self._counted("rgw.main", "size_utilized")

    @property
    def uploads(self) -> int | None:
        return self._counted("rgw.multimeta", "num_objects")

    def _counted(self, category: str, member: str) -> int | None:
        if not self._is_counted:
            return None
        return int(self.stats["usage"].get(category, {}).get(member, 0))


def find(admin: Admin, name: str) -> Bucket | None:
    try:
        stats = admin.find("bucket", {"bucket": name, "stats": True}) if name else None
        # Ceph 18 has no statistics of a bucket without an index
        entry = admin.find("metadata/bucket", {"key": name}) if name and not stats else None
    except Refused as error:
        if error.code != errno.EINVAL:  # no bucket can have such a name
            raise
        return None
    if stats:
        # The gateway also finds the bucket under other forms of its name
        return with_settings(admin, stats) if name == _name_in(stats, "bucket") else None
    if entry and name == _name_in(entry["data"]["bucket"], "name"):
        return _with_metadata(admin, name, entry["data"]["bucket"]["bucket_id"], {})
    return None


def with_settings(admin: Admin, stats: Mapping[str, Any]) -> Bucket | None:
    return _with_metadata(admin, _name_in(stats, "bucket"), stats["id"], stats)


def _name_in(found: Mapping[str, Any], member: str) -> str:
    return "/".join(filter(None, (found.get("tenant"), found[member])))


def _with_metadata(
    admin: Admin, name: str, instance: str, stats: Mapping[str, Any]
) -> Bucket | None:
    metadata = admin.find("metadata/bucket.instance", {"key": f"{name}:{instance}"})
    return Bucket(admin.site, name, stats, metadata["data"]) if metadata else None


def read(admin: Admin, name: str, exact: bool) -> dict[str, Any] | None:
    bucket = find(admin, name)
    return None if bucket is None else row_of(admin, bucket)


def from_statistics(admin: Admin, stats: Mapping[str, Any]) -> Bucket | None:
    """Good only for `statistics_of`. Before Ceph 19, that needs the bucket's settings too."""
    if not {"versioning", "object_lock_enabled"} <= stats.keys():
        return with_settings(admin, stats)
    info = {
        **{name: stats[name] for name in ("owner", "zonegroup", "creation_time", "placement_rule")},
        "bucket": {"bucket_id": stats["id"]},
        "quota": stats["bucket_quota"],
        "index_type": INDEXLESS if stats["index_type"] == "Indexless" else 0,
        "flags": _VERSIONING.get(stats["versioning"], 0)
        | (OBJECT_LOCK if stats["object_lock_enabled"] else 0),
    }
    return Bucket(admin.site, _name_in(stats, "bucket"), stats, {"bucket_info": info, "attrs": []})


def statistics_of(bucket: Bucket) -> dict[str, Any]:
    objects, shards = bucket.usage("num_objects"), max(bucket.stats.get("num_shards") or 0, 1)
    may_have_versions = bucket.has_had_versioning and bucket.stored_bytes
    return {
        "owner": bucket.owner,
        "instance": bucket.instance,
        "created_at": bucket.info["creation_time"].replace("Z", "+00:00"),
        "placement": bucket.info["placement_rule"],
        "zonegroup": bucket.zonegroup,
        "account": bucket.account,
        "used_bytes": bucket.usage("size"),
        "objects": objects,
        "stored_bytes": bucket.stored_bytes,
        "uploads": bucket.uploads,
        # Only a listing tells more
        "upload_bytes": 0 if bucket.uploads == 0 else None,
        "old_version_bytes": None if objects is None or may_have_versions else 0,
        "shards": shards,
        "objects_per_shard": objects and -(-objects // shards),
        **quotas.limits_of(bucket.info["quota"]),
        "disabled_limits": quotas.disabled_limits(bucket.info["quota"]),
        "versioning": bucket.info["flags"] & (VERSIONED | VERSIONS_SUSPENDED) == VERSIONED,
        "object_lock": bucket.object_lock,
    }


def row_of(admin: Admin, bucket: Bucket) -> dict[str, Any]:
    name = bucket.name
    row = {
        **statistics_of(bucket),
        "restrictions": bucket.restrictions,
        **access_of(admin, name, bucket.owner, bucket.attributes),
    }
    if bucket.object_lock:
        row["retention"] = _retention(from_xml(admin.s3("GET", name, {"object-lock": ""})))
    if "user.rgw.lc" in bucket.attributes:
        row["lifecycle"] = _lifecycle(from_xml(admin.s3("GET", name, {"lifecycle": ""})))
    return row


def endpoint(admin: Admin, arguments: Arguments) -> dict[str, Any] | None:
    """The gateways of this zone only redirect to a bucket of another zone group."""
    if (bucket := find(admin, arguments["bucket"])) is None:
        return None
    is_elsewhere = admin.site.other_group(bucket.info["zonegroup"])
    has_cors = "user.rgw.cors" in bucket.attributes
    return {
        "urls": [] if is_elsewhere else sorted(each.url for each in admin.endpoints),
        "cors": from_xml(admin.s3("GET", bucket.name, {"cors": ""})) if has_cors else None,
    }


def storage_classes(admin: Admin, arguments: Arguments) -> list[str]:
    """The storage classes of a placement target, by default that of the owner's next bucket. They
    are read from the zone group, because the zone lacks those that are in a cloud."""
    group = admin.site.group or json.loads(
        own_user.run(admin.client, admin.endpoint, "zonegroup", "get")
    )
    rule = arguments["placement"]
    if rule is None:
        rule = (admin.find("user", {"uid": arguments["owner"]}) or {}).get("default_placement")
    name = (rule or group["default_placement"]).partition("/")[0]
    targets = [each for each in group["placement_targets"] if each["name"] == name]
    return sorted({"STANDARD", *(it for each in targets for it in each["storage_classes"])})


def create(admin: Admin, arguments: Arguments) -> None:
    """The name was free when this was planned. A bucket cannot be marked at its creation, so one
    that is as planned and still empty counts as this request's."""
    name, owner, lock = arguments["bucket"], arguments["owner"], arguments["object_lock"]
    earlier = find(admin, name)
    if earlier is None:
        users.changeable(admin, owner, "add_bucket")
        headers = {"x-amz-bucket-object-lock-enabled": "true"} if lock else {}
        admin.s3("PUT", name, {"rgwx-uid": owner}, headers=headers)
    elif earlier.usage("num_objects") != 0:
        raise CommandError(errno.EEXIST, f"The bucket {name} exists, and has objects")
    bucket = earlier or find(admin, name)
    if bucket is None or (bucket.owner, bucket.object_lock) != (owner, lock):
        raise CommandError(errno.EEXIST, f"Somebody else has created or deleted {name} meanwhile")


def set_policy(admin: Admin, arguments: Arguments) -> None:
    bucket = planned(admin, arguments)
    name, text = bucket.name, arguments["value"]
    _require_unchanged(admin, bucket, "policy", arguments)
    try:
        admin.s3("PUT" if text else "DELETE", name, {"policy": ""}, (text or "").encode())
    except Refused as error:
        if error.code == errno.EINVAL:  # Ceph 16 gives no reason
            error.message = f"Check the policy's statements. {error.message}"
        elif error.name == "AccessDenied" and (
            "BlockPublicPolicy" in block_of(admin, name, bucket.attributes)
        ):
            error.message += (
                f": the gateway considers the policy public, and {name} has BlockPublicPolicy"
            )
        raise


def set_lifecycle(admin: Admin, arguments: Arguments) -> None:
    bucket = planned(admin, arguments)
    name, rules = bucket.name, arguments["value"]
    _require_unchanged(admin, bucket, "lifecycle", arguments)
    body = to_xml("LifecycleConfiguration", rules) if rules else b""
    try:
        admin.s3("PUT" if rules else "DELETE", name, {"lifecycle": ""}, body)
    except Refused as error:
        if error.code == errno.EINVAL:  # it speaks of XML, which the caller has not sent
            advice = "dates must be at midnight UTC, and a rule has either dates or days"
            error.message = f"Check the lifecycle's rules: {advice}. {error.message}"
        raise


def set_versioning(admin: Admin, arguments: Arguments) -> None:
    body = to_xml("VersioningConfiguration", {"Status": arguments["value"]})
    admin.s3("PUT", planned(admin, arguments).name, {"versioning": ""}, body)


def set_lock(admin: Admin, arguments: Arguments) -> None:
    body = to_xml("ObjectLockConfiguration", arguments["value"])
    admin.s3("PUT", planned(admin, arguments).name, {"object-lock": ""}, body)


def set_quota(admin: Admin, arguments: Arguments) -> None:
    bucket = planned(admin, arguments, "quota")
    quota = quotas.changed(bucket.info["quota"], arguments["value"])
    target = {"uid": bucket.owner, "bucket": bucket.info["bucket"]["name"]}
    admin.call("PUT", "bucket", {"quota": "", **target}, quota)


def change_owner(admin: Admin, arguments: Arguments) -> None:
    """The admin API leaves the objects to the old owner, and the new one could not read them."""
    bucket, owner = planned(admin, arguments, "owner"), arguments["owner"]
    users.changeable(admin, owner, "add_bucket")
    if bucket.owner != owner:
        link = {"bucket": bucket.name, "bucket-id": bucket.instance, "uid": owner}
        admin.call("PUT", "bucket", link)
    if bucket.usage("num_objects") != 0:
        words = "bucket", "chown", f"--bucket={bucket.name}", f"--uid={owner}"
        own_user.run(admin.client, admin.endpoint, *words, limit=CHOWN_LIMIT)


def planned(admin: Admin, arguments: Arguments, *operations: str) -> Bucket:
    """The bucket that the request is for: its instance must match, or for a new one its owner."""
    name, bucket = arguments["bucket"], find(admin, arguments["bucket"])
    if bucket is None:
        raise CommandError(errno.ENOENT, f"There is no bucket {name}")
    require_same(bucket, arguments)
    require(name, bucket.restrictions, "update", *operations)
    return bucket


def require_same(bucket: Bucket, arguments: Arguments) -> None:
    fact = "instance" if arguments["instance"] else "owner"
    if getattr(bucket, fact) != arguments[fact]:
        message = f"{bucket.name} was created again or resharded after this request was made"
        raise CommandError(errno.EBUSY, message)


def _require_unchanged(admin: Admin, bucket: Bucket, field: str, arguments: Arguments) -> None:
    """A document is replaced as a whole. An earlier attempt may have done that already."""
    present = row_of(admin, bucket).get(field)
    is_as_planned = present == arguments.get("before", present)
    if not is_as_planned and _values(present) != _values(arguments["value"]):
        message = f"The {field} of {bucket.name} was changed after this request was made"
        raise CommandError(errno.EBUSY, message)


def _values(document: Any, rule: str = "", name: str = "") -> set[tuple[str, str, Any]]:
    """What a document says, however the gateway orders and nests the members of each rule."""
    if isinstance(document, dict):
        rule = document.get("ID", rule)
        return {it for key, inner in document.items() for it in _values(inner, rule, key)}
    if isinstance(document, list):
        return {it for inner in document for it in _values(inner, rule)}
    return {(rule, name, document)} if document else set()


def _lifecycle(document: dict[str, Any]) -> dict[str, Any] | None:
    """Ceph writes some conditions of a filter beside its `And`, or leaves that out."""
    for rule in document.get("Rules", ()):
        conditions = dict(rule.get("Filter", {}))
        if len(conditions) > 1:
            conditions.update(conditions.pop("And", {}))
            if "Tag" in conditions:
                conditions["Tags"] = [conditions.pop("Tag")]
            rule["Filter"] = {"And": conditions}
    return document or None


def _retention(lock: Mapping[str, Any]) -> dict[str, Any] | None:
    default = (lock.get("Rule") or {}).get("DefaultRetention")
    if not default:
        return None
    days = default.get("Days") or 365 * default.get("Years", 0)
    return {"mode": default["Mode"].lower(), "days": days}
