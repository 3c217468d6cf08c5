"""An ingest node of the simple form. The numbers are those of the rules in proto/INGEST_CLIENT.md.

It uploads each file SPOOL/STREAM/FILE to its stream, and removes the file once the store has confirmed it.
After any error the file stays and is tried again, so the program may be killed at any time.
This file shows the use of Sexton, and docs/client.md explains its settings. It needs the files beside it:

    sexton_session.py   the protocol, which your own program can import
    ingest_s3.py        requests to S3 that can be cancelled, and that expire
    ingest_spool.py     which file is tried when
"""

import asyncio
import logging
import os
import re
import shutil
import socket
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path

# Compiles the .proto files on PYTHONPATH when they are imported, so it must come before the files below.
import grpc_tools.protoc  # type: ignore[import-untyped]  # noqa: F401
from ingest_s3 import S3Bucket
from ingest_spool import Spool
from sexton.v1.stream_pb2 import Stream
from sexton_session import NotAppliedError, Session, Settings, StreamGoneError, run_sessions

SETTINGS = Settings(
    node_id=os.getenv("INGEST_NODE_ID", socket.gethostname()),
    endpoints=os.getenv("SEXTON_ENDPOINTS", "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403").split(","),
    ca_file=os.getenv("SEXTON_TLS_CA_FILE"),
    token_file=os.getenv("SEXTON_TOKEN_FILE"),
)
SPOOL = Path(os.getenv("INGEST_SPOOL", "sexton-data/spool"))
BUCKET = os.getenv("INGEST_BUCKET", "sexton-data/bucket")
PART_BYTES = 5 * 1024 * 1024  # The smallest part that S3 allows.
CLOCK_SLACK_S = 2  # The clocks of this machine and of the cluster may differ this much.

log = logging.getLogger("ingest")

Upload = Callable[[Session, str, Path], Awaitable[str]]
"""Stores a file in the stream of this name, and returns its key."""


class OlderFileError(NotAppliedError):
    """The file may have been written for an earlier stream of this name, whose data must not return."""


def is_before(modified_s: float, cluster_time_s: float) -> bool:
    # A time in the future comes from a wrong clock, and says nothing about the file.
    return modified_s < cluster_time_s - CLOCK_SLACK_S <= time.time()


async def is_too_old(session: Session, stream: Stream, modified_s: float) -> bool:
    if not is_before(modified_s, stream.create_time.ToMilliseconds() / 1000):
        return False  # Most files are younger than the stream, and need no call.
    return is_before(modified_s, await session.earlier_delete_s(stream))


@asynccontextmanager
async def first_permit(session: Session, name: str, path: Path) -> AsyncIterator[tuple[Stream, float]]:
    modified_s = path.stat().st_mtime
    async with session.permit(name) as (stream, deadline_s):
        if await is_too_old(session, stream, modified_s):
            raise OlderFileError
        yield stream, deadline_s


def key_of(stream: Stream, path: Path) -> str:
    return f"{stream.prefix}{SETTINGS.node_id}.{path.name}"  # Another try overwrites the same object.


class S3Store:
    def __init__(self, bucket: str) -> None:
        self._bucket = S3Bucket(bucket)

    async def upload(self, session: Session, name: str, path: Path) -> str:
        if path.stat().st_size > PART_BYTES:
            return await self._upload_in_parts(session, name, path)
        body = await asyncio.to_thread(path.read_bytes)
        async with first_permit(session, name, path) as (stream, deadline_s):
            key = key_of(stream, path)
            await self._bucket.put(key, body, deadline_s)
        return key

    async def _upload_in_parts(self, session: Session, name: str, path: Path) -> str:
        """Each request has its own permit. The deadline therefore limits a part, not the file."""
        async with first_permit(session, name, path) as (first, deadline_s):
            upload = await self._bucket.begin(key_of(first, path), deadline_s)

        @asynccontextmanager
        async def next_permit() -> AsyncIterator[float]:
            async with session.permit(name) as (stream, deadline_s):
                if stream.incarnation != first.incarnation:  # Rule 9.
                    raise NotAppliedError("the stream was created again during the upload")
                yield deadline_s

        try:
            with path.open("rb") as file:
                while body := await asyncio.to_thread(file.read, PART_BYTES):
                    async with next_permit() as deadline_s:
                        await self._bucket.put_part(upload, body, deadline_s)
            async with next_permit() as deadline_s:
                await self._bucket.complete(upload, deadline_s)
        except BaseException:
            await self._bucket.abort(upload)  # An abort writes nothing, and needs no permit.
            raise
        return upload.key


async def copy_to_directory(session: Session, name: str, path: Path) -> str:
    """For `npm start`, whose bucket is a directory. A write to a file cannot be aborted."""

    def copy(target: Path) -> None:
        target.parent.mkdir(parents=True, exist_ok=True)
        with shutil.copyfile(path, target).open("rb+") as file:
            os.fsync(file)

    async with first_permit(session, name, path) as (stream, _):
        await asyncio.to_thread(copy, Path(BUCKET, key_of(stream, path)))
    return key_of(stream, path)


def discard(name: str, path: Path, why: str) -> None:
    """Moves the file aside, because a person may still create or undelete its stream."""
    folder = SPOOL / ".discarded" / name
    folder.mkdir(parents=True, exist_ok=True)
    path.rename(folder / path.name)
    advice = "to upload it, touch it and move it back"
    log.warning("moved %s/%s to %s: %s; %s", name, path.name, folder, why, advice)


async def ingest(upload: Upload, session: Session, name: str, path: Path) -> None:
    try:
        key = await upload(session, name, path)
    except StreamGoneError:
        discard(name, path, "no such stream is ACTIVE")
    except OlderFileError:
        discard(name, path, "it is older than a delete")
    else:
        path.unlink()
        log.info("stored %s", key)


def main() -> None:
    logging.basicConfig(format="%(message)s")
    log.setLevel(logging.INFO)
    s3_url = re.fullmatch(r"s3://([^/?]+)/?", BUCKET)
    if not s3_url and not Path(BUCKET).is_dir():
        raise SystemExit("INGEST_BUCKET must be s3://NAME or a directory")
    SPOOL.mkdir(parents=True, exist_ok=True)
    log.info("waiting for files in %s/STREAM/", SPOOL)
    upload = S3Store(s3_url[1]).upload if s3_url else copy_to_directory
    spool = Spool(SPOOL, partial(ingest, upload))
    asyncio.run(run_sessions(SETTINGS, spool.ingest_all))


if __name__ == "__main__":
    main()
