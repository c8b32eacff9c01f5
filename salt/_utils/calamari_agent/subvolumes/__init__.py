"""CephFS subvolumes."""
