"""NFS exports."""
