"""One module for each resource, with its rows, its inputs and its declaration `RESOURCE`."""
