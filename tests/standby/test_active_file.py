"""keepalived's script sees the lease expire, also where /proc/uptime is a container's own."""

import subprocess
from pathlib import Path

from cthulhu.base import active_file

SCRIPT = Path(__file__).parents[2] / "conf/keepalived/is-active.sh"


def test_the_file_expires_in_a_container_that_is_younger_than_its_host(tmp_path, monkeypatch):
    of_lxcfs = tmp_path / "uptime"  # stands for the file that lxcfs mounts over /proc/uptime
    monkeypatch.setattr(active_file, "PROC_UPTIME", of_lxcfs)
    script = SCRIPT.read_text().replace("/proc/uptime", str(of_lxcfs))
    file = active_file.ActiveFile(tmp_path)

    def active_at(age):
        of_lxcfs.write_text(f"{age} 0.00\n")
        done = subprocess.run(["sh", "-c", script, "-", file.path], check=False)
        return done.returncode == 0, file.is_active()

    assert active_at(1.5) == (False, False)
    file.write(active_file.uptime() + 9)
    assert active_at(5.0) == (True, True)
    assert active_at(11.0) == (False, False)
