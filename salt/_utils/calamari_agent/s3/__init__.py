"""S3 users and buckets."""
