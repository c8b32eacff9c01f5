"""One active cthulhu for each database, and a standby server that takes over from it."""
