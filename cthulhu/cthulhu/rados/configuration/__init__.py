"""The central configuration database: Ceph's options and their valid values."""
