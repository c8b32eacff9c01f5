"""Clusters without agents on their hosts, which the server's own minion reaches with a cephx key."""
