"""Block storage: RBD images, their snapshots, the trash and namespaces."""
