"""Clusters whose daemons cephadm or Rook runs: Calamari lists them, and acts through `ceph orch`."""
