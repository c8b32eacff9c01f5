"""cephx users: their caps, keys and sessions (docs/cephx.md)."""
