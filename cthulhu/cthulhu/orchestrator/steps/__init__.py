"""The reconciler's steps, one module per concern.

Each has `steps(snapshot)`, which yields, most urgent first, what can be done now and what has to
wait. It changes nothing, and depends on the snapshot alone.
"""
