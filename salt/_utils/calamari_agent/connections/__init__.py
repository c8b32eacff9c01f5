"""The agent on the server's own minion, which reaches each cluster as an ordinary Ceph client."""
