"""The server side of Calamari's mgr module (`minion/mgr/calamari`, docs/ceph-orch.md)."""
