"""Simulated hosts for real daemons: each has its own network, processes, root and disks.

    rack = Rack(Path("/dev/shm/rack"))
    rack.start()
    rack.hosts["n1"].run("ceph-volume", "inventory")
    rack.destroy()

They consist of namespaces and loop devices, which exist only while a process holds them: killing
the processes (`processes.sweep`, the reaper) removes everything.
"""

from calamari_demo.rack.host import RackHost
from calamari_demo.rack.prerequisites import unmet_prerequisite
from calamari_demo.rack.rack import Rack

__all__ = ["Rack", "RackHost", "unmet_prerequisite"]
