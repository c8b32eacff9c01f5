"""The commands on clusters and storage, which `calamari` and `calamari-ctl` share."""
