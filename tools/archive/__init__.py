"""Builds the archive, and the Ceph client of `make serve` (docs/dev/archive.md)."""
