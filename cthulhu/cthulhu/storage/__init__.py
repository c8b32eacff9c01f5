"""Block, file and object storage, with their cephx users, usage and dependents."""
