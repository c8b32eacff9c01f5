"""Cluster and server state: ClusterMonitor, its SyncObjects, the typed maps and ServerMonitor."""
