"""The next steps towards what is wanted, one file for each concern.

Each has a function `steps(world)` that yields, in the order of their urgency, what can be done now
and what is waited for. They change nothing, and follow from the ClusterSnapshot alone: whatever happened
between two looks, the next one starts from what is there.
"""
