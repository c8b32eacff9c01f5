"""CephFS subvolumes, their groups, snapshots and access."""
