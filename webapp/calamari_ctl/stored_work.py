"""Reads the register of work while cthulhu is stopped, and pauses the work of a restored backup.

As a program, it does the latter. That needs a process of its own, with the restored settings and key.
"""

from __future__ import annotations

import os
import subprocess
import sys
from typing import TYPE_CHECKING, Any

import msgspec

from cthulhu.config import Config

from .errors import CommandError

if TYPE_CHECKING:
    from cthulhu.manager import Manager


class Unfinished(msgspec.Struct):
    """The work of one database that must not be forgotten."""

    lines: dict[str, dict[str, str]] = {}
    """By fsid, and then by the id of the work."""
    holds: list[Any] = []
    grants: list[Any] = []
    """The reservations whose hosts may be down."""
    hosts: list[Any] = []
    """The managed hosts whose maintenance has not ended."""


def _stopped_manager(config: Config) -> Manager:
    from cthulhu.manager import Manager
    from cthulhu.persistence.store import DirectStore

    manager = Manager(config, {}, store=DirectStore())
    # No feature may react to what is changed here
    manager.work.on_change.clear()
    manager.work.on_pause.clear()
    manager.work.load()
    return manager


def unfinished(config: Config) -> Unfinished:
    return _unfinished_of(_stopped_manager(config))


def _unfinished_of(manager: Manager) -> Unfinished:
    found = Unfinished(holds=msgspec.to_builtins([*manager.holds.table.by_id.values()]))
    hosts = [host for host in manager.hosts.all() if host.maintenance or host.stopped]
    found.hosts = msgspec.to_builtins(hosts)
    for fsid in manager.work.fsids():
        for reservation in manager.maintenance.reservations.open(fsid):
            if reservation.granted_at or reservation.in_maintenance:
                found.grants.append(msgspec.to_builtins(reservation))
        for work in manager.work.of(fsid):
            line = f"{work.name} in cluster {fsid}"
            if work.claims:
                line += f". It holds {', '.join(map(str, work.claims))}"
            if work.needs_ending:
                found.lines.setdefault(fsid, {})[work.id] = line
    return found


def pause_after_restore(config: Config, replaced: Unfinished) -> None:
    """Pause each cluster that has work in the restored database, or had some in the `replaced` one."""
    done = subprocess.run(
        [sys.executable, "-P", "-m", __name__],
        input=msgspec.json.encode(replaced).decode(),
        env=os.environ | {"CALAMARI_CONFIG": str(config.path)},
        capture_output=True,
        text=True,
        check=False,
    )
    print(done.stdout, end="")
    if done.returncode:
        raise CommandError(
            "The backup is restored, but its work could not be paused, and would go on at the "
            f"next start: {done.stderr.strip()[-300:]}"
        )


def _pause(manager: Manager, replaced: Unfinished) -> None:
    from cthulhu.maintenance.reservation import Reservation
    from cthulhu.orchestrator.steps import upgrade_cephfs
    from cthulhu.persistence import rbd_schedules, requests
    from cthulhu.persistence.orchestrator import DesiredHost
    from cthulhu.rados.holds.hold import Hold

    restored = _unfinished_of(manager)
    holds = msgspec.convert(replaced.holds, list[Hold])
    # Only the end of its maintenance starts a host's daemons again
    for newer in msgspec.convert(replaced.hosts, list[DesiredHost]):
        if host := manager.hosts.peek(newer.name):
            host.maintenance = newer.maintenance
            host.stopped = newer.stopped
            manager.hosts.save(host)
    # An outdated desired state would deploy and remove daemons
    fsids = {*restored.lines, *replaced.lines, *manager.orchestrator.desired.fsids()}
    fsids |= {request.fsid for request in manager.store.run(requests.unfinished) if request.fsid}
    # An outdated `keep` would delete snapshots
    schedules = manager.store.run(rbd_schedules.load)
    fsids |= {schedule.fsid for schedule in schedules}
    for fsid in sorted(fsids):
        manager.work.pauses.pause(fsid, "", after_restore=True)
        # Whoever has a grant goes on using it, whatever the backup says
        for reservation in msgspec.convert(replaced.grants, list[Reservation]):
            if reservation.fsid == fsid:
                manager.maintenance.reservations.save(reservation)
        # The reconciler keeps the settings of an upgrade while versions are mixed
        known = {*(work.id for work in manager.work.of(fsid)), upgrade_cephfs.WORK}
        manager.holds.take_over(fsid, [hold for hold in holds if hold.fsid == fsid], known)
        print(f"All work in cluster {fsid} is paused")
        lines = restored.lines.get(fsid, {})
        for line in lines.values():
            print(f"  In the backup: {line}")
        for schedule in (each for each in schedules if each.fsid == fsid):
            name = f"Snapshot schedule {schedule.id} of pool {schedule.pool}"
            print(
                f"  In the backup: {name} keeps {schedule.keep}. It deletes none until you resume"
            )
        present = {work.id for work in manager.work.of(fsid)}
        for identifier, line in replaced.lines.get(fsid, {}).items():
            if identifier not in present:
                print(f"  Forgotten: {line}. Its settings are restored when you resume")
            elif identifier not in lines:
                print(f"  Kept, although it began after the backup: {line}")
    if fsids:
        print(
            "After the start, see `calamari work`, cancel what is outdated, and run `calamari work resume`"
        )


def main() -> None:
    import django
    from django.core.management import call_command

    replaced = msgspec.json.decode(sys.stdin.read(), type=Unfinished)
    os.environ["DJANGO_SETTINGS_MODULE"] = "calamari_web.settings"
    django.setup()
    call_command("migrate", interactive=False, verbosity=0)
    _pause(_stopped_manager(Config.load()), replaced)


if __name__ == "__main__":
    main()
