"""Host facts, with the names and units of cephadm's `gather-facts`."""

from __future__ import annotations

import ipaddress
import json
import os
import platform
import re
from pathlib import Path
from typing import Any

from .. import programs
from ..settings import Settings
from . import pending_reboot
from .standalone.supervisor import boot_mark

DMI = Path("/sys/class/dmi/id")


def gather(settings: Settings) -> dict[str, Any]:
    memory = _fields("/proc/meminfo", r"^(\w+):\s+(\d+) kB$")
    processors = _text("/proc/cpuinfo")
    models = re.findall(r"^model name\s*: (.*)$", processors, re.MULTILINE)
    system = _fields("/etc/os-release", r"^(\w+)=[\"']?([^\"'\n]*)")
    cores = set(re.findall(r"^physical id\s*: (\d+)$", processors, re.MULTILINE))
    return {
        "hostname": settings.hostname,
        "arch": platform.machine(),
        "kernel": platform.release(),
        "operating_system": system.get("PRETTY_NAME", "unknown"),
        "vendor": _text(DMI / "sys_vendor").strip(),
        "model": _text(DMI / "product_name").strip(),
        "cpu_model": models[0] if models else "unknown",
        "cpu_count": max(1, len(cores)),
        "cpu_cores": len(set(re.findall(r"^core id\s*: (\d+)$", processors, re.MULTILINE)))
        or os.cpu_count(),
        "cpu_threads": os.cpu_count(),
        "memory_total_kb": int(memory.get("MemTotal", 0)),
        "memory_free_kb": int(memory.get("MemFree", 0)),
        "memory_available_kb": int(memory.get("MemAvailable", 0)),
        "system_uptime": float((_text("/proc/uptime") or "0").split()[0]),
        "boot_id": boot_mark(),
        "needs_reboot": pending_reboot.is_needed(settings),
    }


def addresses() -> dict[str, Any]:
    """`{"address", "addresses": [{"interface", "address", "network"}]}`; the first is that of the
    default route's interface, if there is one."""
    done = programs.run(["ip", "-json", "address", "show", "up"], limit=10)
    interfaces = json.loads(done["out"] or "[]") if done["status"] == 0 else []
    found = []
    for interface in interfaces:
        for item in interface.get("addr_info", []):
            # IPv6's privacy addresses are gone after a day
            is_stable = not any(item.get(flag) for flag in ("temporary", "dadfailed"))
            if item.get("scope") == "global" and "local" in item and is_stable:
                network = ipaddress.ip_interface(f"{item['local']}/{item['prefixlen']}").network
                found.append(
                    {
                        "interface": interface["ifname"],
                        "address": item["local"],
                        "network": str(network),
                    }
                )
    main = _default_interface()
    found.sort(key=lambda item: item["interface"] != main)
    return {"address": found[0]["address"] if found else None, "addresses": found}


def _default_interface() -> str | None:
    """Of the default route: that of IPv4, else that of IPv6."""
    for line in _text("/proc/net/route").splitlines()[1:]:
        fields = line.split()
        if fields[1] == "00000000":
            return fields[0]
    for line in _text("/proc/net/ipv6_route").splitlines():
        fields = line.split()
        if fields[1] == "00" and fields[-1] != "lo":
            return fields[-1]
    return None


def _fields(path: str, pattern: str) -> dict[str, str]:
    return dict(re.findall(pattern, _text(path), re.MULTILINE))


def _text(path: str | Path) -> str:
    try:
        return Path(path).read_text(errors="replace")
    except OSError:
        return ""
