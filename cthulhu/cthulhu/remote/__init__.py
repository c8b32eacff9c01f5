"""The client of salt-gateway (docs/wire.md)."""
