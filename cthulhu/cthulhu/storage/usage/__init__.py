"""Across block, file and object storage: load, quotas, and the contents of pools."""
