"""The metrics API: curated graphs, latest values, top lists and forecasts.

docs/metrics.md defines the series names. Time ranges are read through `source.py`, the latest
points of many series directly from their whisper files (`cthulhu.metrics.readings`).
"""
