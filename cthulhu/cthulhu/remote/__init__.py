"""The client of salt-gateway (docs/dev/wire.md)."""
