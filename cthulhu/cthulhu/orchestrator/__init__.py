"""Deploys Ceph: reconciles the desired state with host reports, one safe step at a time."""
