"""The mgr module and the gateway options that count usage by client and by S3 user."""

from __future__ import annotations

PERF_QUERY_MODULE = "osd_perf_query"
COUNTERS = "rgw_user_counters_cache"
USAGE_LOG = "rgw_enable_usage_log"
