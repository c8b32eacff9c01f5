"""CephFS file systems."""
