"""One module per resource, with its endpoint. Found by `cthulhu.rpc.discovery`."""
