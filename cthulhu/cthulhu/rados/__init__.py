"""Pools, OSDs, flags, options and command lines of a cluster."""
