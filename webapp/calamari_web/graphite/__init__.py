"""graphite-web's render and find APIs behind Calamari's login.

The web process authorizes (`views`) and sends jobs to `pool`. graphite-web runs in separate
processes (`engine`), because any reader can send an expression that computes for minutes. There it
blocks nobody, and its time and memory are limited. This also keeps graphite's models, loggers and
settings out of our Django project.

In the web process: views, urls, pool, evaluate. In the engine: shims, engine_settings, engine,
render, handlers, expressions, store, encode. Both: wire.
"""
