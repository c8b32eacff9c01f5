"""`/api/v1`, for the dashboard of Calamari 1.x: the data of `/api/v2` in the old formats.

It is frozen; new programs should use `/api/v2`. Where the original read Graphite, these views query
the cluster.
"""
