"""Problems: what is wrong now, with one entry for each cause. They are derived, and never stored."""
