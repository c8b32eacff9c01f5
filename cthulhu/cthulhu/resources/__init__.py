"""One module per resource, with its rows and RequestFactory; found by `cthulhu.rpc.discovery`."""
