"""RBD images: listed from their RADOS objects, and changed with the `rbd` program."""
