"""cthulhu's RPC client, and resource discovery (docs/dev/wire.md)."""
