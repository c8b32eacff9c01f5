"""Helpers that know nothing of Ceph, and that every layer may import."""
