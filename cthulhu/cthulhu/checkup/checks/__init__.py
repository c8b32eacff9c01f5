"""The built-in checks. Each module is read by `checkup.catalogue`."""
