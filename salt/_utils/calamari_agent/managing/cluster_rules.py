"""Per-cluster configuration for logrotate and needrestart."""

from __future__ import annotations

from pathlib import Path

from . import files
from .host import Host

# Ceph's own rule covers only the files directly in /var/log/ceph. The pattern matches the command
# lines of `CephDaemonType`: other daemons would end at SIGHUP, and NFS-Ganesha opens its log for
# each line.
LOGROTATE = """\
# Written by Calamari, which leaves your changes as they are.
{logs}/*.log {{
    daily
    rotate 7
    compress
    missingok
    notifempty
    su root ceph
    sharedscripts
    postrotate
        pkill -HUP -f '^[^ ]+ -f --name .* --log-file={logs}/' || true
    endscript
}}
"""
NEEDRESTART = """\
# Written by Calamari: daemons are restarted one at a time, when the cluster can do without them.
$nrconf{{override_rc}}{{qr(^calamari-{fsid}-)}} = 0;
"""


def write(host: Host, fsid: str) -> None:
    """Write the missing files; existing ones are kept."""
    for path, text in _rules(host, fsid).items():
        if not path.exists():
            files.make_directory(path.parent, mode=0o755)
            files.write(path, text.format(fsid=fsid, logs=host.places.log / fsid), mode=0o644)


def remove(host: Host, fsid: str) -> None:
    for path in _rules(host, fsid):
        files.remove(path)


def _rules(host: Host, fsid: str) -> dict[Path, str]:
    etc = host.places.etc.parent
    return {
        etc / "logrotate.d" / f"calamari-{fsid}": LOGROTATE,
        etc / "needrestart" / "conf.d" / f"calamari-{fsid}.conf": NEEDRESTART,
    }
