"""Archives the metrics of objects that no longer exist."""
