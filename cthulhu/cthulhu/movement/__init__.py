"""Data movement: balancing by bytes, paced changes, and what the loss of a host would do."""
