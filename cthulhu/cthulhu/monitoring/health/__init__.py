"""Health checks: explanations, affected objects, muting."""
