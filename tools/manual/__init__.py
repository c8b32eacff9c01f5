"""Builds docs/ as the manual that the server shows at /manual/. See docs/dev/manual.md."""
