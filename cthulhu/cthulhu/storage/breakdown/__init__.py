"""Where the space has gone: the stored bytes of each pool by kind, and the raw bytes."""
