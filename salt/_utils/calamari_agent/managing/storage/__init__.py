"""A host's storage: what its block devices are and hold, and the only code that overwrites them.

scan.py   asks lsblk, LVM, blkid and udev, and reads BlueStore's labels
model.py  makes devices of their answers, each with its identity and its contents
guard.py  decides whether a device may be overwritten
writes.py overwrites devices; each of its commands passes the guard first
"""
