"""Writes S3 objects, versions, garbage and unfinished uploads, through boto3."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

from .lab import MIB, PLACEMENTS, S3_EC, S3_USERS, Lab, filling

PART = 5 * MIB


@dataclass
class Bucket:
    lab: Lab
    name: str
    owner: str = S3_USERS[0]
    placement: str = "default-placement"
    is_versioned: bool = False
    """Then `put` of the same key, and `delete`, leave an old version"""
    storage_class: str = "STANDARD"
    is_compressible: bool = False

    @property
    def s3(self) -> Any:
        return self.lab.s3[self.owner]

    @property
    def pool(self) -> str:
        return S3_EC if self.storage_class == "COLD" else PLACEMENTS[self.placement]

    def create(self) -> Bucket:
        where = {"LocationConstraint": f"default:{self.placement}"}
        self.s3.create_bucket(Bucket=self.name, CreateBucketConfiguration=where)
        if self.is_versioned:
            enabled = {"Status": "Enabled"}
            self.s3.put_bucket_versioning(Bucket=self.name, VersioningConfiguration=enabled)
        return self

    def put(self, key: str, size: int) -> None:
        body = filling(size, self.is_compressible)
        self.s3.put_object(Bucket=self.name, Key=key, Body=body, StorageClass=self.storage_class)

    def delete(self, key: str) -> None:
        """Without versioning, all but the object's first 4 MiB becomes garbage."""
        self.s3.delete_object(Bucket=self.name, Key=key)

    def upload(self, key: str, parts: int, is_completed: bool = False) -> None:
        """Send a multipart upload with parts of 5 MiB."""
        where = {"Bucket": self.name, "Key": key}
        begun = self.s3.create_multipart_upload(**where, StorageClass=self.storage_class)
        where["UploadId"], sent = begun["UploadId"], []
        for number in range(1, parts + 1):
            body = filling(PART, self.is_compressible)
            reply = self.s3.upload_part(**where, PartNumber=number, Body=body)
            sent.append({"PartNumber": number, "ETag": reply["ETag"]})
        if is_completed:
            self.s3.complete_multipart_upload(**where, MultipartUpload={"Parts": sent})


def remove_all(lab: Lab) -> None:
    """Remove all buckets, and collect the garbage."""
    for name in json.loads(lab.gateway.admin("bucket", "list")):
        lab.gateway.admin("bucket", "rm", f"--bucket={name}", "--purge-objects")
    lab.gateway.admin("gc", "process", "--include-all")
