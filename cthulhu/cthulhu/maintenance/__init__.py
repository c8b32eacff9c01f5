"""Reservations of hosts on any cluster, and rolling reboots of managed hosts."""
