"""The RPC server: routes the calls of the web process and of calamari-ctl to the resources."""
