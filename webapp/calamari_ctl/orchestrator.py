"""The commands of calamari-ctl for hosts, services, daemons, disks and OSDs (docs/orchestrator.md)."""

from __future__ import annotations

import argparse
from functools import partial
from typing import Any

from cthulhu.config import Config

from .common import AddCommand, Calls, Run, commands_below, read_file, table

# Clusters and hosts


def cluster_create(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    body: dict[str, Any] = {"host": options.host, "join": options.join}
    if options.address:
        body["address"] = options.address
    reply = calls.client.create("cluster", body, caller=calls.caller).decode()
    calls.follow(reply["request_id"])
    print(f"fsid {calls.client.get('request', reply['request_id']).decode()['fsid']}")


def cluster_give_up(options: argparse.Namespace, config: Config) -> None:
    calls, body = Calls(options, config), {"force": options.force}
    declared = {row["id"]: row["fsid"] for row in calls.client.list("cluster_spec").decode()}
    fsid = declared.get(options.which, options.which)
    calls.client.apply("orchestrator", fsid, "give_up", body, caller=calls.caller)
    print(f"The desired state of {options.which} is dropped; nothing was changed on its hosts")


def host_list(options: argparse.Namespace, config: Config) -> None:
    rows = Calls(options, config).client.list("host").decode()
    table(
        (
            (r["name"], r["addr"], r["status"], ",".join(r["labels"]), len(r["daemons"]), r["why"])
            for r in rows
        ),
        ("HOST", "ADDRESS", "STATUS", "LABELS", "DAEMONS", "WHY"),
    )


def host_add(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    for name in options.host:
        body: dict[str, Any] = {"name": name}
        if options.label:
            body["labels"] = options.label
        if options.cluster:
            body["cluster"] = calls.cluster()
        row = calls.client.create("host", body, caller=calls.caller).decode()
        print(f"added {row['name']} ({row['addr']})")


def host_label(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    labels = set(calls.client.get("host", options.host).decode()["labels"])
    labels = labels - set(options.label) if options.remove else labels | set(options.label)
    body = {"labels": sorted(labels)}
    row = calls.client.update("host", options.host, body, caller=calls.caller).decode()
    print(f"{row['name']}: {', '.join(row['labels']) or 'no labels'}")


def host_command(command: str) -> Run:
    """`drain` and such, applied to each host that is named."""

    def run(options: argparse.Namespace, config: Config) -> None:
        calls = Calls(options, config)
        body = {"force": True} if getattr(options, "force", False) else None
        for name in options.host:
            row = calls.client.apply("host", name, command, body, caller=calls.caller).decode()
            print(f"{row['name']}: {row['status']}")

    return run


def host_remove(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    for name in options.host:
        if options.dead:
            calls.client.apply("host", name, "give_up", caller=calls.caller)
        else:
            calls.client.delete("host", name, caller=calls.caller)
        print(f"removing {name}")


# Services


def service_list(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    rows = calls.client.list("service", fsid=calls.cluster()).decode()
    table(
        (
            (
                row["id"],
                f"{row['running']}/{'-' if row['size'] is None else row['size']}",
                row["placement"],
                row["status"],
                row["why"],
            )
            for row in rows
        ),
        ("SERVICE", "RUNNING", "PLACEMENT", "STATUS", "WHY"),
    )


def service_apply(options: argparse.Namespace, config: Config) -> None:
    from cthulhu.orchestrator.specs.files import text_of

    body = {"text": text_of(read_file(options.file))}
    calls, command = Calls(options, config), "plan" if options.dry_run else "apply"
    reply = calls.client.apply(
        "service", "-", command, body, fsid=calls.cluster(), caller=calls.caller
    )
    for row in reply.decode():
        if options.dry_run:
            _tell_plan(row)
        else:
            print("{} {}: {}".format(*row))


def _tell_plan(plan: dict[str, Any]) -> None:
    print(f"{plan['service']}:")
    lines = [f"+ {each['daemon']} on {each['host']}" for each in plan["adds"]]
    lines += [f"- {each['daemon']} on {each['host']}" for each in plan["removes"]]
    lines += [f"+ OSD on {each['host']}:{each['disk']}" for each in plan["osds"]]
    for line in lines + plan["notes"] or ["nothing changes"]:
        print(f"  {line}")


def service_restart(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    reply = calls.client.apply(
        "service", options.service, "restart", fsid=calls.cluster(), caller=calls.caller
    )
    print(f"restarting {len(reply.decode()['daemons'])} daemons of {options.service}")


def service_remove(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    calls.client.delete("service", options.service, fsid=calls.cluster(), caller=calls.caller)
    print(f"removing {options.service}")


# Daemons, disks, OSDs


def daemon_list(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    rows = calls.client.list("daemon", fsid=calls.cluster()).decode()
    table(
        ((r["id"], r["host"], r["state"], r["version"], r["since"], r["why"]) for r in rows),
        ("DAEMON", "HOST", "STATE", "VERSION", "SINCE", "WHY"),
    )


def daemon_command(command: str) -> Run:
    def run(options: argparse.Namespace, config: Config) -> None:
        calls = Calls(options, config)
        body = {"force": True} if options.force else None
        for name in options.daemon:
            reply = calls.client.apply(
                "daemon", name, command, body, fsid=calls.cluster(), caller=calls.caller
            )
            calls.follow(reply.decode()["request_id"])

    return run


def disk_list(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    rows = calls.client.list("disk", fsid=calls.cluster() if options.cluster else None).decode()
    wide = ("VENDOR", "MODEL", "STABLE PATH") if options.wide else ()
    table(
        (
            (
                row["host"],
                row["path"],
                row["type"],
                f"{row['size'] / 2**30:.0f} GiB",
                *((row["vendor"], row["model"], _stable_path(row)) if options.wide else ()),
                f"osd.{row['osd']}" if row["osd"] is not None else "",
                "yes" if row["available"] else "no",
                ", ".join([each["text"] for each in row["holds"]] or row["rejected_reasons"]),
            )
            for row in rows
        ),
        ("HOST", "DISK", "TYPE", "SIZE", *wide, "OSD", "FREE", "WHY NOT"),
    )


def _stable_path(row: dict[str, Any]) -> str:
    """By its WWN if it has one: unlike a serial number, that is not shared by NVMe namespaces."""
    links = [name for name in row["names"] if name.startswith("/dev/disk/by-id/")]
    links = [name for name in links if "/lvm-pv-" not in name]  # gone when the disk is wiped
    unique = ("/dev/disk/by-id/wwn-", "/dev/disk/by-id/nvme-eui.")
    return str(max(links, key=lambda name: (name.startswith(unique), len(name)), default=""))


def disk_zap(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    fsid = calls.cluster()
    name = options.path.removeprefix("/dev/").replace("/", "!")
    row = calls.client.get("disk", f"{options.host}:{name}", fsid=fsid).decode()
    body = {"identity": row["identity"], "uuid": options.uuid}
    reply = calls.client.apply("disk", row["id"], "zap", body, fsid=fsid, caller=calls.caller)
    calls.follow(reply.decode()["request_id"])


def osd_remove(replace: bool) -> Run:
    def run(options: argparse.Namespace, config: Config) -> None:
        calls = Calls(options, config)
        fsid = calls.cluster()
        body = {"osds": options.osd, "replace": replace, "zap": options.zap, "force": options.force}
        for row in calls.client.create(
            "osd_removal", body, fsid=fsid, caller=calls.caller
        ).decode():
            print(f"osd.{row['osd']} on {row['host']}: {row['phase']}")

    return run


def osd_new_disk(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    body = {"new_disk": options.path}
    row = calls.client.update(
        "osd_removal", str(options.osd), body, fsid=calls.cluster(), caller=calls.caller
    ).decode()
    print(f"osd.{row['osd']} is recreated on {row['new_disk']} of {row['host']}")


def osd_keep(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    for number in options.osd:
        calls.client.delete("osd_removal", str(number), fsid=calls.cluster(), caller=calls.caller)
        print(f"osd.{number} stays")


def osd_max_parallel(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    if options.limit is None:
        reply = calls.client.get("orchestrator", calls.cluster())
    else:
        body = {"max_parallel_osds": options.limit}
        reply = calls.client.update("orchestrator", calls.cluster(), body, caller=calls.caller)
    print(reply.decode()["max_parallel_osds"])


def osd_removals(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    rows = calls.client.list("osd_removal", fsid=calls.cluster()).decode()
    table(
        ((f"osd.{r['osd']}", r["host"], r["disk"], r["phase"], r["status"]) for r in rows),
        ("OSD", "HOST", "DISK", "PHASE", "STATUS"),
    )


# What is typed


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    """All of the above, below `cluster`, `host`, `service`, `daemon`, `disk` and `osd`."""

    below = partial(commands_below, group, command)
    add = below("cluster", "Create or give up a cluster")
    made = add("create", cluster_create, "Bootstrap a cluster: its first monitor and manager")
    made.add_argument("host")
    made.add_argument("--join", nargs="+", default=[], help="other hosts that the cluster may use")
    made.add_argument("--address", help="which of the host's addresses the monitor listens on")
    made = add("give-up", cluster_give_up, "Drop the desired state of a cluster that is gone")
    made.add_argument("which", metavar="FSID_OR_NAME")
    made.add_argument("--force", action="store_true", help="even if a monitor is running")

    add = below("host", "Managed hosts")
    add("list", host_list, "List them", False)
    made = add("add", host_add, "Add hosts to the orchestrator")
    made.add_argument("host", nargs="+")
    made.add_argument("--label", action="append", help="a label that placements can refer to")
    made = add("label", host_label, "Add or remove labels of a host")
    made.add_argument("host")
    made.add_argument("label", nargs="+")
    made.add_argument("--remove", action="store_true")
    for verb, applied, text in (
        ("drain", "drain", "Drain hosts: OSDs are removed, other daemons move"),
        ("stop-draining", "stop_draining", "Stop draining; the remaining daemons stay"),
        (
            "enter-maintenance",
            "enter_maintenance",
            "Enter maintenance: set noout and stop all daemons",
        ),
        ("exit-maintenance", "exit_maintenance", "Exit maintenance: start the daemons again"),
    ):
        made = add(verb, host_command(applied), text)
        made.add_argument("host", nargs="+")
        if verb == "enter-maintenance":
            made.add_argument("--force", action="store_true", help="skip the admission check")
    made = add("remove", host_remove, "Remove drained hosts from their clusters")
    made.add_argument("host", nargs="+")
    made.add_argument(
        "--dead",
        action="store_true",
        help="it is lost for good: remove its daemons from the cluster",
    )

    add = below("service", "Service specs: which daemons run where")
    add("list", service_list, "List them", False)
    made = add(
        "apply",
        service_apply,
        "Apply host and service specs from a file, as `ceph orch apply -i` does",
    )
    made.add_argument("-f", "--file", required=True, help="- for standard input")
    made.add_argument("--dry-run", action="store_true", help="only show what would change")
    made = add("restart", service_restart, "Restart its daemons, each as soon as that is safe")
    made.add_argument("service")
    add("remove", service_remove, "Remove a service with its daemons; OSDs stay").add_argument(
        "service"
    )

    add = below("daemon", "Single daemons")
    add("list", daemon_list, "List them", False)
    for verb in ("start", "stop", "restart", "reconfigure", "redeploy", "remove"):
        made = add(verb, daemon_command(verb), f"{verb.capitalize()} daemons such as osd.3")
        made.add_argument("daemon", nargs="+")
        made.add_argument("--force", action="store_true", help="skip the admission check")

    add = below("disk", "The disks of the hosts")
    made = add("list", disk_list, "List those of all managed hosts, or of one cluster", False)
    made.add_argument("--wide", action="store_true", help="also vendor, model and a stable path")
    made = add("zap", disk_zap, "Wipe a disk that holds nothing but removed OSDs")
    made.add_argument("host")
    made.add_argument("path", help="any of its names, such as /dev/disk/by-id/wwn-0x5000c500a1b2")
    made.add_argument("--uuid", help="wipe only this OSD, also one of an unknown cluster")

    add = below("osd", "Remove, replace and restart OSDs")
    add("removals", osd_removals, "Show what is being removed or replaced", False)
    for verb, replace, text in (
        ("remove", False, "Drain OSDs, then remove them"),
        ("replace", True, "Drain OSDs, and recreate them on the next new disk of their host"),
    ):
        made = add(verb, osd_remove(replace), text)
        made.add_argument("osd", nargs="+", type=int)
        made.add_argument("--zap", action="store_true", help="wipe the disk afterwards")
        made.add_argument("--force", action="store_true", help="do not wait until they are drained")
    made = add("new-disk", osd_new_disk, "Choose the disk for an OSD that is being replaced")
    made.add_argument("osd", type=int)
    made.add_argument("path")
    made = add("max-parallel", osd_max_parallel, "Show or set how many OSDs may restart together")
    made.add_argument("limit", nargs="?", type=int)
    made = add("keep", osd_keep, "Cancel a removal: the OSD stays")
    made.add_argument("osd", nargs="+", type=int)
