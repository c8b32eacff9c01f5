"""The resources that have a ViewSet or URLs of their own. Found by `cthulhu.rpc.discovery`."""
