"""The demo and the tests' real daemons: Ceph clusters, Salt and Calamari in one directory."""
