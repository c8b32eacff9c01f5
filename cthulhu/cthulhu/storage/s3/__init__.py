"""Object storage: S3 users and buckets."""
