"""Who causes the load: one module for each source."""
