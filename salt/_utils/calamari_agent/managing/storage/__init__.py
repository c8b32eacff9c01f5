"""A host's storage: what its block devices are and hold, and the only code that overwrites them.

| file | does |
|---|---|
| scan.py | queries lsblk, LVM, blkid, wipefs and udev, and reads BlueStore's labels |
| model.py | builds devices (devices.py) with their identities and contents (contents.py) |
| guard.py | decides whether a device may be overwritten |
| writes.py | overwrites devices; each of its commands passes the guard first |
"""
