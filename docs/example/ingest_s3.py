"""Requests to S3 that keep rules 10 and 11 of proto/INGEST_CLIENT.md.

Each request is tried once, can be cancelled, and expires at the store at the deadline of its permit.
"""

import asyncio
import base64
import logging
import os
import ssl
import zlib
from dataclasses import dataclass, field
from xml.etree import ElementTree

import boto3
import httpx
from botocore.config import Config
from sexton_session import NotAppliedError, lease_time

ABORT_TIMEOUT_S = 5
S3_METHODS = {
    "put_object": "PUT",
    "create_multipart_upload": "POST",
    "upload_part": "PUT",
    "complete_multipart_upload": "POST",
    "abort_multipart_upload": "DELETE",
}

log = logging.getLogger("ingest")


async def send(http: httpx.AsyncClient, request: httpx.Request) -> httpx.Response:
    """Makes exactly one try. Cancelling it closes the connection."""
    try:
        response = await http.send(request)
    except httpx.ConnectError as error:
        raise NotAppliedError(f"cannot connect to the store: {error}") from error
    if not response.is_success:
        kind = NotAppliedError if response.status_code == httpx.codes.FORBIDDEN else OSError
        raise kind(f"the store answered {response.status_code}: {response.text[:300]}")
    return response


def xml_field(response: httpx.Response, name: str) -> str:
    """S3 can report an error with status 200. The field is then missing."""
    if text := ElementTree.fromstring(response.content.strip()).findtext(f"{{*}}{name}"):
        return text
    raise OSError(f"the store answered without {name}: {response.text[:300]}")


@dataclass
class MultipartUpload:
    key: str
    upload_id: str
    parts: list[dict[str, str | int]] = field(default_factory=list)

    def ids(self) -> dict[str, str]:
        return {"Key": self.key, "UploadId": self.upload_id}


class S3Bucket:
    """boto3 cannot abort a request. It therefore only signs them, and httpx sends them (rule 10)."""

    def __init__(self, bucket: str) -> None:
        config = Config(signature_version="s3v4", s3={"addressing_style": "path"})
        self._s3 = boto3.client("s3", region_name=os.getenv("AWS_REGION", "us-east-1"), config=config)
        self._has_checksums = vars(self._s3.meta.config)["request_checksum_calculation"] == "when_supported"
        self._bucket = bucket
        tls = ssl.create_default_context(cafile=os.getenv("AWS_CA_BUNDLE"))
        self._http = httpx.AsyncClient(verify=tls, timeout=None)  # The permit limits the time.

    async def put(self, key: str, body: bytes, deadline_s: float) -> None:
        await self._call("put_object", deadline_s, body, Key=key, **self._checksum(body))

    async def begin(self, key: str, deadline_s: float) -> MultipartUpload:
        algorithm = {"ChecksumAlgorithm": "CRC32"} if self._has_checksums else {}
        created = await self._call("create_multipart_upload", deadline_s, b"", Key=key, **algorithm)
        return MultipartUpload(key, xml_field(created, "UploadId"))

    async def put_part(self, upload: MultipartUpload, body: bytes, deadline_s: float) -> None:
        fields: dict[str, str | int] = {"PartNumber": len(upload.parts) + 1, **self._checksum(body)}
        stored = await self._call("upload_part", deadline_s, body, **upload.ids(), **fields)
        upload.parts.append({**fields, "ETag": stored.headers["etag"]})

    async def complete(self, upload: MultipartUpload, deadline_s: float) -> None:
        parts = ElementTree.Element("CompleteMultipartUpload")
        for fields in upload.parts:
            part = ElementTree.SubElement(parts, "Part")
            for tag, value in fields.items():
                ElementTree.SubElement(part, tag).text = str(value)
        body = ElementTree.tostring(parts)
        xml_field(await self._call("complete_multipart_upload", deadline_s, body, **upload.ids()), "ETag")

    async def abort(self, upload: MultipartUpload) -> None:
        """Only logs a failure, because the caller is already handling another error."""
        deadline_s = lease_time() + ABORT_TIMEOUT_S
        try:
            async with asyncio.timeout(ABORT_TIMEOUT_S):
                await self._call("abort_multipart_upload", deadline_s, b"", **upload.ids())
        except Exception as error:
            log.warning("left an unfinished upload of %s: %r", upload.key, error)

    def _checksum(self, body: bytes) -> dict[str, str]:
        if not self._has_checksums:
            return {}
        return {"ChecksumCRC32": base64.b64encode(zlib.crc32(body).to_bytes(4)).decode()}

    async def _call(self, action: str, deadline_s: float, body: bytes, **params: str | int) -> httpx.Response:
        """An abort cannot recall a request that waits in a proxy. The store refuses it after the deadline."""
        expires_s = int(deadline_s - lease_time()) - 1
        params["Bucket"] = self._bucket
        try:
            url = await asyncio.to_thread(self._s3.generate_presigned_url, action, params, expires_s)
        except Exception as error:
            raise NotAppliedError(f"cannot sign the request: {error}") from error
        if lease_time() + expires_s > deadline_s:
            raise NotAppliedError("signing took so long that the request would expire after its deadline")
        headers = {
            f"x-amz-checksum-{name.removeprefix('Checksum').lower()}": str(value)
            for name, value in params.items()
            if name.startswith("Checksum")
        }
        return await send(self._http, httpx.Request(S3_METHODS[action], url, headers=headers, content=body))
