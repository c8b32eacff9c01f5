"""`calamari-ctl`: administration from a shell on the server (docs/server.md)."""
