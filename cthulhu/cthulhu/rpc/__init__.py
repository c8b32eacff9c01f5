"""cthulhu's RPC client, and resource discovery (docs/wire.md)."""
