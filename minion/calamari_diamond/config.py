"""Writes Diamond's configuration for one host: `python -m calamari_diamond.config --help`.

Used by the Salt state (salt/calamari/diamond) and the demo. The files also work with `diamond`.
"""

from __future__ import annotations

import argparse
import importlib.util
import socket
import sys
import sysconfig
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from calamari_diamond import names

PACKAGE = Path(__file__).resolve().parent
# Whole disks and devices built on them; a partition's I/O is counted in its disk's
DEVICES = r"sd[a-z]+$|x?vd[a-z]+$|nvme\d+n\d+$|mmcblk\d+$|dm-\d+$|md\d+$"
# No VLANs (counted in the parent, and their names have dots), no veth pairs
INTERFACES = r"(?:eth|bond|em|p\d+p|eno|enp|ens|enx|enP|ib|team|br|vmbr)[A-Za-z0-9]*"
FILESYSTEMS = "ext2,ext3,ext4,xfs,btrfs,zfs,f2fs"
# Containers' mounts are short-lived
NO_MOUNTS = (
    "^/var/lib/docker/",
    "^/var/lib/containers/",
    "^/var/lib/kubelet/",
    "^/snap/",
    "^/run/",
)


@dataclass(frozen=True)
class HostConfig:
    """What differs between hosts. `interval` is in seconds and equals whisper's first retention."""

    fqdn: str
    carbon_host: str = "127.0.0.1"
    carbon_port: int = 2003
    interval: int = 60
    spool_dir: Path = Path("/var/spool/calamari-diamond")
    spool_max_bytes: int = 200 << 20
    run_dirs: Sequence[str] = ("/var/run/ceph",)
    ceph_conf: Sequence[str] = ("/etc/ceph/*.conf",)
    client: str = "client.calamari"
    keyring: str = ""
    detail: str = "useful"
    max_series: int = 20_000
    stock_collectors: Path = field(default_factory=lambda: stock_collectors())
    rbd_images: bool = True
    second_carbon: tuple[str, int] | None = None
    """That of the other server, where Calamari has a standby."""


class NoDiamond(Exception):
    """diamond-next is not installed for this Python."""


def stock_collectors() -> Path:
    """The directory of diamond-next's own collectors. Raises NoDiamond."""
    spec = importlib.util.find_spec("diamond")
    if spec is None or spec.origin is None:
        raise NoDiamond(f"diamond-next is not installed for {sys.executable}")
    beside = Path(spec.origin).parents[1]  # as the Salt state unpacks it
    for base in (beside, sysconfig.get_path("data"), sys.prefix, "/usr/local", "/usr"):
        path = Path(base) / "share/diamond/collectors"
        if path.is_dir():
            return path
    raise NoDiamond("diamond-next's collectors were not found in share/diamond")


def files(host: HostConfig, directory: Path) -> dict[str, str]:
    """The text of each file by its name below `directory`."""
    name = names.host(host.fqdn)
    handlers = {"CalamariHandler": (host.carbon_host, host.carbon_port, host.spool_dir)}
    if host.second_carbon:
        handlers["SecondHandler"] = (*host.second_carbon, host.spool_dir / "second")
    main = {
        "server": {
            "handlers": ", ".join(f"calamari_diamond.handler.{each}" for each in handlers),
            "handlers_config_path": str(directory / "handlers"),
            "collectors_path": f"{PACKAGE / 'collectors'}, {host.stock_collectors}",
            "collectors_config_path": str(directory / "collectors"),
            "pid_file": str(directory / "diamond.pid"),
            "user": "",
            "group": "",
        },
        "handlers": {"handlersDefault": {}},
        "collectors": {
            "collectorsDefault": {
                "hostname": name,
                "path_prefix": "servers",
                "interval": str(host.interval),
                "byte_unit": "byte",
            }
        },
    }
    made = {"diamond.conf": HEAD + _render(main)}
    for handler, (address, port, spool) in handlers.items():
        made[f"handlers/{handler}.conf"] = HEAD + _render(
            {
                "host": address,
                "port": str(port),
                "spool_dir": str(spool),
                "spool_max_bytes": str(host.spool_max_bytes),
                "max_series": str(host.max_series),
                "longest_pause": str(min(30, host.interval)),
                "own_prefix": f"servers.{name}.diamond",
            }
        )
    for collector, settings in _collectors(host).items():
        made[f"collectors/{collector}.conf"] = HEAD + _render({"enabled": "True", **settings})
    return made


HEAD = "# Written by `python -m calamari_diamond.config`; changes made here are lost.\n"


def _collectors(host: HostConfig) -> dict[str, dict[str, str]]:
    run_dirs = ",".join(host.run_dirs)
    return {
        "CPUCollector": {"normalize": "True"},
        "MemoryCollector": {},
        "LoadAverageCollector": {},
        "NetworkCollector": {"interfaces": _quoted(INTERFACES) + ",", "greedy": "false"},
        "DiskSpaceCollector": {
            "filesystems": _quoted(FILESYSTEMS),
            "exclude_filters": ", ".join(map(_quoted, NO_MOUNTS)),
        },
        "DiskUsageCollector": {"devices": _quoted(DEVICES), "send_zero": "True"},
        "CephDaemonCollector": {"run_dirs": _quoted(run_dirs), "detail": host.detail},
        "CephClusterCollector": {
            "run_dirs": _quoted(run_dirs),
            "ceph_conf": _quoted(",".join(host.ceph_conf)),
            "client": host.client,
            "keyring": _quoted(host.keyring),
            "state_dir": _quoted(str(host.spool_dir)),
            "rbd_images": str(host.rbd_images),
        },
    }


def _quoted(text: str) -> str:
    return f'"{text}"'


def _render(settings: Mapping[str, object], depth: int = 0) -> str:
    """configobj's text: values first, then sections with as many brackets as they are deep."""
    lines = [
        f"{key} = {value}" for key, value in settings.items() if not isinstance(value, Mapping)
    ]
    text = "".join(f"{line}\n" for line in lines)
    for key, value in settings.items():
        if isinstance(value, Mapping):
            brackets = "[" * (depth + 1), "]" * (depth + 1)
            text += f"{brackets[0]}{key}{brackets[1]}\n{_render(value, depth + 1)}"
    return text


def write(host: HostConfig, directory: Path) -> bool:
    """Write the files that differ, remove obsolete ones; returns whether anything changed.

    An operator's own files must not begin with HEAD.
    """
    changed = False
    wanted = {directory / name: text for name, text in files(host, directory).items()}
    for path, text in wanted.items():
        if not path.exists() or path.read_text() != text:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
            changed = True
    for path in directory.glob("*/*.conf"):
        if path not in wanted and path.read_text(errors="replace").startswith(HEAD):
            path.unlink()
            changed = True
    return changed


def _receivers(text: str) -> list[tuple[str, int]]:
    parts = [each.strip().rpartition(":") for each in text.split(",")]
    if len(parts) > 2 or not all(host and port.isdigit() for host, _, port in parts):
        raise ValueError(f"--carbon {text!r} is not one or two host:port")
    return [(host.strip("[]"), int(port)) for host, _, port in parts]


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(
        prog="calamari_diamond.config", description="Write Diamond's configuration for this host"
    )
    top.add_argument("--dir", type=Path, default=Path("/etc/calamari-diamond"))
    top.add_argument("--fqdn", default=socket.getfqdn(), help="the minion's id")
    top.add_argument(
        "--carbon",
        default="127.0.0.1:2003",
        help="host:port of carbon's line receiver; with a standby two, with a comma between",
    )
    top.add_argument("--interval", type=int, default=60, help="seconds; whisper's first retention")
    top.add_argument("--spool-dir", type=Path, default=HostConfig.spool_dir)
    top.add_argument("--spool-max-bytes", type=int, default=HostConfig.spool_max_bytes)
    top.add_argument("--run-dir", action="append", help="admin socket directory; may be repeated")
    top.add_argument("--ceph-conf", action="append", help="a pattern; may be repeated")
    top.add_argument("--client", default=HostConfig.client, help="the cephx user")
    top.add_argument("--keyring", default="", help="its keyring, if not Ceph's default")
    top.add_argument("--detail", choices=["essential", "useful", "all"], default="useful")
    top.add_argument("--max-series", type=int, default=HostConfig.max_series)
    top.add_argument("--no-rbd-images", action="store_true", help="no series of the busiest images")
    top.add_argument("--state", action="store_true", help="print in Salt's stateful format")
    return top


def main() -> int:
    """Prints `changed` or `unchanged`."""
    given = parser().parse_args()
    try:
        (carbon_host, carbon_port), *second = _receivers(given.carbon)
        host = HostConfig(
            fqdn=given.fqdn,
            carbon_host=carbon_host,
            carbon_port=carbon_port,
            interval=given.interval,
            spool_dir=given.spool_dir,
            spool_max_bytes=given.spool_max_bytes,
            run_dirs=given.run_dir or HostConfig.run_dirs,
            ceph_conf=given.ceph_conf or HostConfig.ceph_conf,
            client=given.client,
            keyring=given.keyring,
            detail=given.detail,
            max_series=given.max_series,
            rbd_images=not given.no_rbd_images,
            second_carbon=second[0] if second else None,
        )
        changed = write(host, given.dir.resolve())
    except (NoDiamond, OSError, ValueError) as error:
        print(f"calamari_diamond.config: {error}", file=sys.stderr)
        return 1
    if given.state:
        print(f"changed={'yes' if changed else 'no'} comment='The files in {given.dir}'")
    else:
        print("changed" if changed else "unchanged")
    return 0


if __name__ == "__main__":
    sys.exit(main())
