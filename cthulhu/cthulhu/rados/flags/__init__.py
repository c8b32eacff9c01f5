"""OSD flags of a cluster, CRUSH bucket, device class or OSD, with reason and expiry."""
