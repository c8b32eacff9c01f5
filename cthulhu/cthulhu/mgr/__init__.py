"""The other end of Calamari's module of ceph-mgr (`minion/mgr/calamari`, docs/ceph-orch.md)."""
