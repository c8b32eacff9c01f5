"""Each module finds one kind of clue in a `Case`. They are pure functions."""
