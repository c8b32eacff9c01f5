"""`storage` of a cluster spec: pools, file systems, exports, buckets and their users."""
