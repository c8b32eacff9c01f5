"""The checkup: risks that Ceph's health does not show (docs/checkup.md)."""
