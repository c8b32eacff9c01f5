"""The client of salt-gateway (docs/wire.md, section 2)."""
