"""CephFS file systems, their clients, directories and snapshot schedules."""
