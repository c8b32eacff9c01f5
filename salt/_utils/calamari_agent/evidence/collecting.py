"""One round of evidence from a host's OSDs and kernel, or from the OSDs of a connection."""

from __future__ import annotations

import dataclasses
import errno
import ipaddress
import time
import zlib
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from .. import admin_socket, ceph_conf
from ..connections import tell
from ..mon_client import MonClient, connect
from ..protocol import ceph_json
from ..protocol.maps import compact
from ..protocol.problems import CommandError
from ..settings import Settings
from . import kernel, osd_log, osds, probes, processes

TIMEOUT = 3
"""Seconds for one command to an OSD."""
LAST_START = 5.0
"""Seconds after which no further OSD is asked."""
AT_ONCE = 8
MOST_OSDS = 64
MOST_PROBES = 8

Found = dict[str, Any]


def collect(
    settings: Settings,
    fsid: str,
    ids: Sequence[int],
    addresses: Sequence[str],
    ports: Mapping[str, int] | None = None,
) -> Found:
    """`{"data": zlib-compressed JSON}`. On a host it needs no monitor and no key."""
    ids = [int(it) for it in ids[:MOST_OSDS]]
    if settings.connections:
        found = _of_connection(settings, fsid, ids)
    else:
        with ThreadPoolExecutor(MOST_PROBES) as threads:
            probed = {
                it: threads.submit(_probe, it, (ports or {}).get(it))
                for it in addresses[:MOST_PROBES]
            }
            states = {str(it): _process(settings, fsid, it) for it in ids}
            found = _of_osds(ids, partial(_by_socket, settings, fsid))
        found["processes"] = {osd: it for osd, it in states.items() if it}
        found["host"] = {
            "probes": {address: it.result() for address, it in probed.items() if it.result()},
            "link_errors": kernel.link_errors(),
            "tcp": kernel.tcp_segments(),
            "nvme_controllers": kernel.nvme_controllers(),
        }
        try:
            found["host"]["kernel"] = kernel.messages(settings.kernel_log)
        except OSError as error:
            found["gaps"].append(f"The kernel's messages cannot be read: {error.strerror}")
    return {"data": zlib.compress(compact(found), 1)}


def _process(settings: Settings, fsid: str, osd: int) -> Found | None:
    """An OSD that gives up during its start removes its socket, so only its log tells."""
    found = processes.of_osd(settings.run_dir, osd)
    has_ended = (
        found["state"] == "gone" if found else not processes.sockets_of(settings.run_dir, osd)
    )
    if has_ended and (failure := osd_log.failure_of(settings.log_root, fsid, osd)):
        return {"state": "gone", "failure": failure}
    return found


def _probe(address: str, port: int | None) -> Found | None:
    try:
        address = str(ipaddress.ip_address(address))
        return {**probes.probe(address), "port": probes.connect(address, port) if port else None}
    except (OSError, ValueError):
        return None


def _of_osds(ids: Sequence[int], asker: Callable[[int], Callable[..., Any]]) -> Found:
    found: Found = {"osds": {}, "silent": [], "gaps": []}
    deadline = time.monotonic() + LAST_START

    def read(osd: int) -> None:
        try:
            if time.monotonic() < deadline and not found["gaps"]:
                found["osds"][str(osd)] = osds.read(asker(osd))
        except (admin_socket.AdminSocketError, CommandError) as error:
            if isinstance(error, CommandError) and error.code == errno.EPERM:
                found["gaps"] = [error.message]
            else:
                found["silent"].append(osd)
        except (AttributeError, KeyError, TypeError, ValueError):
            found["gaps"] = [f"The replies of osd.{osd} have an unknown format"]

    with ThreadPoolExecutor(AT_ONCE) as threads:
        list(threads.map(read, ids))
    return found


def _by_socket(settings: Settings, fsid: str, osd: int) -> Callable[..., Any]:
    path = admin_socket.of_daemon(settings.run_dir, fsid, "osd", str(osd))
    return lambda prefix, **more: admin_socket.ask(path, prefix, TIMEOUT, **more)


def _of_connection(settings: Settings, fsid: str, ids: Sequence[int]) -> Found:
    settings = dataclasses.replace(settings, command_timeout=TIMEOUT)
    client = connect(settings, ceph_conf.resolve(settings, fsid, fsid))
    if tell.is_turned_away(client, "osd"):
        return {"gaps": [_lacking(client)]}
    with client:
        return _of_osds(ids, lambda osd: partial(_told, client, osd))


def _told(client: MonClient, osd: int, prefix: str, **more: Any) -> Any:
    code, out, message = client.raw({"prefix": prefix, "format": "json", **more}, b"", ["osd", osd])
    if -code in (errno.EACCES, errno.EPERM):
        raise CommandError(errno.EPERM, _lacking(client))
    if code:
        raise CommandError.from_reply(code, message)
    return ceph_json.loads(out)


def _lacking(client: MonClient) -> str:
    return (
        "The operations and heartbeats of OSDs are missing. They need agents on the hosts, or the "
        f"cap osd 'allow *' for {client.credentials.client}"
    )
