"""Pure functions of a cluster's maps and sizes. They need NumPy and take seconds, so cthulhu runs
them in a process of their own (`movement.calculator`), and never imports them."""

import os

# Nothing here uses BLAS, whose threads would spin on every core while NumPy is imported
os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")
