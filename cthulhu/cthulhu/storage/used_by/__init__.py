"""Who uses an object: the finders of `cluster.dependents`, and the reply of the API."""
