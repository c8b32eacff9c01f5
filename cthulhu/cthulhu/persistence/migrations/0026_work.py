"""Gathers all changed settings as holds, and all pauses, in the table of work."""

import time
from typing import Any
from uuid import uuid4

from django.db import migrations

ERROR = 2
SAVED = "before upgrade "
BY_USER = " has paused it"
OF_MAINTENANCE = "Maintenance of the host"
OF_RESERVATION = "The host is reserved"


class Converter:
    def __init__(self, apps: Any) -> None:
        self.apps = apps
        self.holds: dict[str, dict[str, Any]] = {}

    def table(self, model: str) -> Any:
        return self.apps.get_model("cthulhu", model).objects

    def store(self, kind: str, data: dict[str, Any]) -> None:
        data = {"id": str(uuid4()), "created_at": time.time(), **data}
        self.table("WorkRecord").create(id=data["id"], kind=kind, data=data)

    def hold(self, fsid: str, setting: dict[str, Any], before: str) -> dict[str, Any]:
        new = {"fsid": fsid, "setting": setting, "before": before, "holders": []}
        return self.holds.setdefault(f"{fsid} {setting}", new)

    def flag(self, fsid: str, scoped: list[str]) -> dict[str, Any]:
        return self.hold(fsid, {"type": "flag", "scoped": scoped}, "false")

    def add_holder(self, hold: dict[str, Any], work: str, user: str, reason: str) -> None:
        holder = {"work": work, "user": user, "reason": reason, "since": time.time()}
        hold["holders"].append(holder)

    def convert_flags(self) -> None:
        for row in self.table("FlagHoldRecord").order_by("id"):
            hold = self.flag(row.fsid, [row.flag, row.scope, row.target])
            hold["request"] = row.unset_request or row.set_request
            hold["is_restoring"] = bool(row.unset_request)
            holder = {
                "work": "",
                "user": row.set_by,
                "reason": row.reason,
                "since": row.since.timestamp(),
                "expires_at": row.expires_at.timestamp() if row.expires_at else None,
                "is_needed": False,
            }
            if row.unset_request:
                hold["last_holder"] = holder
            else:
                hold["holders"].append(holder)

    def assign_flag(self, fsid: str, scoped: list[str], reason: str, work: str) -> None:
        """Hand a flag to the work that has recognized it by its reason until now."""
        for holder in self.flag(fsid, scoped)["holders"]:
            if holder["reason"].startswith(reason):
                holder.update(work=work, is_needed=True)

    def convert_reservations(self) -> None:
        for row in self.table("WorkRecord").filter(kind="host_reservation"):
            for scoped in row.data.get("flags", ()):
                work = f"host_reservation.{row.id}"
                self.assign_flag(row.data["fsid"], scoped, OF_RESERVATION, work)

    def convert_maintenance(self, fsid: str, noted: dict[str, str]) -> None:
        for name, stopped in self.table("WantedHostRecord").values_list("name", "stopped"):
            osds = [daemon for of, daemon in stopped if of == fsid and daemon.startswith("osd.")]
            work = f"host_maintenance.{name}"
            own = [["noout", "host", name]] if osds else []
            for osd in osds:
                scoped = ["noout", "osd", osd.removeprefix("osd.")]
                self.assign_flag(fsid, scoped, OF_MAINTENANCE, work)
                if "own-flag" in noted.get(f"maintenance {name} {osd}", ""):
                    own.append(scoped)
            for scoped in own:
                if not noted.pop(f"maintenance {name} {'.'.join(scoped)}", None):
                    self.assign_flag(fsid, scoped, "", work)
                    if not self.flag(fsid, scoped)["holders"]:
                        self.add_holder(self.flag(fsid, scoped), work, "calamari", OF_MAINTENANCE)

    def convert_upgrade(self, fsid: str, noted: dict[str, str]) -> None:
        for key in [key for key in noted if key.startswith(SAVED)]:
            before = noted.pop(key)
            fs_id, _, name = key.removeprefix(SAVED).rpartition(" ")
            if fs_id:
                hold = self.hold(fsid, {"type": "fs", "fs_id": int(fs_id), "name": name}, before)
            else:
                option = {"type": "option", "who": "mon", "name": name, "value": "true"}
                hold = self.hold(fsid, option, "")
            self.add_holder(hold, "upgrade.ceph", "calamari", "The upgrade")

    def convert_clusters(self) -> None:
        clusters = self.table("WantedClusterRecord")
        for fsid, paused, noted, upgrade in clusters.values_list(
            "fsid", "paused", "noted", "upgrade"
        ):
            if paused:
                self.store("pause", {"id": fsid, "fsid": fsid, "user": ""})
            self.convert_maintenance(fsid, noted)
            self.convert_upgrade(fsid, noted)
            clusters.filter(fsid=fsid).update(noted=noted)
            if upgrade and upgrade["paused"].endswith(BY_USER):
                upgrade["paused_by"] = upgrade["paused"].removesuffix(BY_USER)
                clusters.filter(fsid=fsid).update(upgrade=upgrade)

    def convert_movements(self) -> None:
        for row in self.table("MovementRecord").all():
            for old in row.data.get("holds", ()):
                hold = self.hold_of_movement(row.fsid, old)
                self.add_holder(hold, f"movement.{row.id}", row.data["user"], row.data["headline"])

    def hold_of_movement(self, fsid: str, old: dict[str, Any]) -> dict[str, Any]:
        match old["kind"]:
            case "balancer":
                return self.hold(fsid, {"type": "balancer"}, "on")
            case "autoscaler":
                hold = self.hold(fsid, {"type": "autoscaler", "pool_id": old["pool"]}, "on")
                hold["name"] = old["label"].partition(" for pool ")[2]
                return hold
            case "flag":
                return self.flag(fsid, ["norebalance", "cluster", ""])
            case "noin":
                return self.flag(fsid, ["noin", "osd", str(old["osd"])])
        option = {"type": "option", "who": "osd", "name": "osd_crush_initial_weight", "value": "0"}
        return self.hold(fsid, option, old.get("before") or "")


def convert(apps: Any, schema_editor: Any) -> None:
    converter = Converter(apps)
    converter.convert_flags()
    converter.convert_reservations()
    converter.convert_clusters()
    converter.convert_movements()
    for hold in converter.holds.values():
        if hold["holders"] or hold.get("is_restoring"):
            converter.store("hold", hold)


def add_rule(apps: Any, schema_editor: Any) -> None:
    """Add the alert on grants. A rule of the user's that has this name stays as it is."""
    apps.get_model("cthulhu", "AlertRuleRecord").objects.get_or_create(
        name="Reserved host may not go down",
        defaults={
            "scope": "cluster",
            "measure": "unsafe_grants",
            "condition": "above",
            "threshold": 0,
            "lasting": 0,
            "severity": ERROR,
            "fsid": None,
            "enabled": True,
        },
    )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0025_maintenance")]

    operations = [
        migrations.RenameModel("MaintenanceRecord", "WorkRecord"),
        migrations.RunPython(convert, migrations.RunPython.noop),
        migrations.DeleteModel("FlagHoldRecord"),
        migrations.RemoveField("WantedClusterRecord", "paused"),
        migrations.RunPython(add_rule, migrations.RunPython.noop),
    ]
