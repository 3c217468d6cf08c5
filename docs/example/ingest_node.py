"""An ingest node of the simple form. The numbers are those of the rules in proto/INGEST_CLIENT.md.

It uploads each file SPOOL/STREAM/FILE to its stream, and removes the file once the store has confirmed it.
After any error the file stays and is tried again, so the program may be killed at any time.
`Session` is the protocol; the rest is the store and the spool. docs/client.md explains the settings.
"""

import asyncio
import base64
import logging
import math
import os
import random
import re
import secrets
import shutil
import signal
import socket
import ssl
import uuid
import zlib
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext, suppress
from dataclasses import dataclass
from pathlib import Path
from time import monotonic, time
from xml.etree import ElementTree

import boto3
import grpc

# Compiles the .proto files on PYTHONPATH when they are imported.
import grpc_tools.protoc  # type: ignore[import-untyped]  # noqa: F401
import httpx
from botocore.config import Config
from google.rpc.error_details_pb2 import ErrorInfo, RetryInfo
from google.rpc.status_pb2 import Status
from sexton.v1.ingest_service_pb2 import (
    CloseSessionRequest,
    KeepAliveRequest,
    KeepAliveResponse,
    OpenSessionRequest,
)
from sexton.v1.ingest_service_pb2 import Session as OpenedSession
from sexton.v1.ingest_service_pb2_grpc import IngestServiceStub
from sexton.v1.stream_pb2 import STREAM_STATE_ACTIVE, Stream
from sexton.v1.stream_service_pb2 import GetStreamRequest
from sexton.v1.stream_service_pb2_grpc import StreamServiceStub

NODE_ID = os.getenv("INGEST_NODE_ID", socket.gethostname())
SPOOL = Path(os.getenv("INGEST_SPOOL", "sexton-data/spool"))
BUCKET = os.getenv("INGEST_BUCKET", "sexton-data/bucket")
ENDPOINTS = os.getenv("SEXTON_ENDPOINTS", "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403").split(",")
CA_FILE = os.getenv("SEXTON_TLS_CA_FILE")
TOKEN_FILE = os.getenv("SEXTON_TOKEN_FILE")

CALL_TIMEOUT_S = 5
FRAME_GAP_S = 0.1
PAUSE_S = 1
FILES_PER_PAUSE = 100
STOP_WAIT_S = 10
SLOW_BATCH_S = 15  # A third of the time that a permit allows for a request.
BATCHES_AT_ONCE_MAX = 4
LARGE_FILE_BYTES = 1024 * 1024
BATCH_FILES_MAX = 8
PART_BYTES = 5 * 1024 * 1024  # The smallest part that S3 allows.
UID_HEADER = "sexton-cluster-uid"
LASTING = {"INVALID_ARGUMENT", "PERMISSION_DENIED"}
SAME_ON_EVERY_NODE = {"STREAM_NOT_FOUND", "SESSION_NOT_READY", *LASTING}
ENDS_THE_SESSION = {"SESSION_EXPIRED", "CLUSTER_REPLACED"}
S3_METHODS = {
    "put_object": "PUT",
    "create_multipart_upload": "POST",
    "upload_part": "PUT",
    "complete_multipart_upload": "POST",
    "abort_multipart_upload": "DELETE",
}

log = logging.getLogger("ingest")
stopping = asyncio.Event()


class StreamGoneError(Exception):
    """The cluster has confirmed that the name is not ACTIVE. Only this error allows a discard (rule 16)."""


class NotAppliedError(Exception):
    """The request was certainly not sent, or the store has certainly refused it (rule 11)."""


class CallError(Exception):
    """A call to the cluster has failed. `reason` is empty if no node has answered."""

    def __init__(self, cause: Exception) -> None:
        info, retry, text = ErrorInfo(), RetryInfo(), repr(cause)
        if isinstance(cause, grpc.aio.AioRpcError):
            text = cause.details() or cause.code().name
            if isinstance(status := cause.trailing_metadata().get("grpc-status-details-bin"), bytes):
                for detail in Status.FromString(status).details:
                    detail.Unpack(info)  # Ignores details of other types.
                    detail.Unpack(retry)
        super().__init__(text)
        self.reason: str = info.reason
        # With jitter, so that refused nodes do not return together.
        self.wait_s: float = retry.retry_delay.ToMilliseconds() / 1000 * random.uniform(1, 1.25)


# ------------------------------------------------------------------------------------------------ protocol


class LeaseClock:
    """Rule 5: also counts what the wall clock gains, because a sleep of the machine stops `monotonic`."""

    def __init__(self) -> None:
        self._ahead_s, self._missed_s = time() - monotonic(), 0.0

    def __call__(self) -> float:
        gained_s = time() - monotonic() - self._ahead_s
        if abs(gained_s) >= 0.02:
            self._ahead_s += gained_s
            self._missed_s += max(0, gained_s)
        return monotonic() + self._missed_s


lease_time = LeaseClock()


@dataclass
class Pin:
    revision: int
    until_s: float = math.inf


class Session:
    """One session with one cluster. When it is over, make a new one."""

    def __init__(self) -> None:
        # gRPC would otherwise send the calls to the machine's http_proxy.
        options = [("grpc.max_reconnect_backoff_ms", 1000), ("grpc.enable_http_proxy", 0)]
        tls = grpc.ssl_channel_credentials(Path(CA_FILE).read_bytes()) if CA_FILE else None
        self._channels = deque(
            grpc.aio.secure_channel(each, tls, options) if tls else grpc.aio.insecure_channel(each, options)
            for each in ENDPOINTS
        )
        self._opened = OpenedSession()
        self._cluster_uid = ""
        self._known = 0
        self._pins: list[Pin] = []
        self._lease_until_s = 0.0
        self._quiet_until_s = 0.0
        self._lease_timers: set[asyncio.Timeout] = set()
        self.is_over = False

    def may_continue(self) -> bool:
        return not self.is_over and not stopping.is_set()

    async def open(self) -> None:
        """Rules 1 and 2. Tries for as long as it takes, because a restore can last hours."""
        request = OpenSessionRequest(node_id=NODE_ID, request_id=str(uuid.uuid4()))
        while not self._opened.session_id and self.may_continue():
            try:
                with self._node() as (channel, headers):
                    sent_s, stub = lease_time(), IngestServiceStub(channel)
                    call = stub.OpenSession(request, metadata=headers, timeout=CALL_TIMEOUT_S)
                    self._opened = (await call).session
                    self._cluster_uid = str((await call.initial_metadata())[UID_HEADER])
                self._known = self._opened.opened_revision
                self._renew(sent_s, self._opened.lease_remaining.ToMilliseconds())
                log.info("session %s is open", self._opened.session_id)
            except CallError as error:
                log.warning("no session: %s", error)
                await asyncio.sleep(max(PAUSE_S, error.wait_s))

    @asynccontextmanager
    async def permit(self, name: str) -> AsyncIterator[tuple[Stream, float]]:
        """Allows one request to the store, and cancels it in time. Yields the stream and the deadline."""
        if (wait_s := self._quiet_until_s - monotonic()) > 0:  # The cluster has refused a read.
            await asyncio.sleep(wait_s)
        if (left_s := self._lease_until_s - lease_time()) <= 0:
            raise TimeoutError("the lease has run out")
        async with asyncio.timeout(left_s) as lease:  # Rule 6: ends the read too.
            self._lease_timers.add(lease)
            self._pins.append(pin := Pin(self._known))  # Rule 4: before the read.
            settles_s = 0.0
            try:
                stream = await self._read(name)
                start_s, limit_s = monotonic(), self._opened.upload_deadline.ToMilliseconds() / 1000
                deadline_s = lease_time() + limit_s
                # After a freeze or a sleep, the answer can come before the timer.
                if start_s >= (lease.when() or 0) or lease_time() >= self._lease_until_s:
                    raise TimeoutError("the lease has run out")
                settles_s = start_s + limit_s  # Rule 11: unless the outcome becomes known.
                async with asyncio.timeout_at(start_s + limit_s * 3 / 4):  # Rule 10.
                    yield stream, deadline_s
                settles_s = 0
            except NotAppliedError:
                settles_s = 0
                raise
            finally:
                pin.until_s = settles_s
                self._lease_timers.remove(lease)

    async def keep_alive(self) -> None:
        """Rule 7. Returns when the session is over."""
        while not self.is_over:
            try:
                with self._node() as (channel, headers):
                    await self._send_frames(channel, headers)
            except CallError as error:
                log.warning("keep-alive failed: %s", error)
                if error.reason in LASTING and lease_time() >= self._lease_until_s:
                    self.is_over = True
                await asyncio.sleep(max(PAUSE_S / len(ENDPOINTS), error.wait_s))

    async def close(self) -> None:
        """Rule 15. If no node answers, purges wait until the lease has expired."""
        request = CloseSessionRequest(session_id=self._opened.session_id, settled=not self._pinned())
        for _ in ENDPOINTS if request.session_id and not self.is_over else ():
            try:
                with self._node() as (channel, headers):
                    stub = IngestServiceStub(channel)
                    await stub.CloseSession(request, metadata=headers, timeout=CALL_TIMEOUT_S)
                break
            except CallError as error:
                log.warning("cannot close the session: %s", error)
        await asyncio.gather(*(channel.close(None) for channel in self._channels))

    async def _read(self, name: str) -> Stream:
        """Rules 3 and 8. Reads are linearizable by default."""
        request = GetStreamRequest(name=name, for_writer=True)
        try:
            with self._node() as (channel, headers):
                stub = StreamServiceStub(channel)
                answer = await stub.GetStream(request, metadata=headers, timeout=CALL_TIMEOUT_S)
            if answer.stream.state == STREAM_STATE_ACTIVE:
                return answer.stream
        except CallError as error:
            self._quiet_until_s = max(self._quiet_until_s, monotonic() + error.wait_s)
            if error.reason != "STREAM_NOT_FOUND":
                raise
        raise StreamGoneError(name)

    async def _send_frames(self, channel: grpc.aio.Channel, headers: grpc.aio.Metadata) -> None:
        """Rules 2 and 12."""
        every_s = self._opened.ttl.ToMilliseconds() / 1000 / 3
        frame = KeepAliveRequest(session_id=self._opened.session_id, counts_deletes=True)
        call = IngestServiceStub(channel).KeepAlive(metadata=headers)
        try:
            while not self.is_over:
                frame.sequence += 1
                frame.drained_revision, sent_s = self._drained(), lease_time()
                async with asyncio.timeout(every_s):
                    with suppress(asyncio.InvalidStateError):  # The call has ended; the read raises why.
                        await call.write(frame)
                    answer = await call.read()
                if not isinstance(answer, KeepAliveResponse):
                    raise ConnectionError("the node has ended the call")
                self._known = max(self._known, answer.revision)
                self._renew(sent_s, answer.lease_remaining.ToMilliseconds())
                while lease_time() < sent_s + every_s and not self.is_over:
                    await asyncio.sleep(FRAME_GAP_S)
                    if frame.drained_revision < answer.awaited_revision <= self._drained():
                        break
                self._set_lease(self._lease_until_s)  # After a sleep, the timers are late.
        finally:
            call.cancel()

    def _pinned(self) -> list[int]:
        self._pins = [pin for pin in self._pins if monotonic() < pin.until_s]
        return [pin.revision for pin in self._pins]

    def _drained(self) -> int:
        return min(self._pinned(), default=self._known)

    def _renew(self, sent_s: float, remaining_ms: int) -> None:
        """Rule 5."""
        if not self.is_over:
            self._set_lease(max(self._lease_until_s, sent_s + remaining_ms / 1000 * 0.97))

    def _set_lease(self, until_s: float) -> None:
        has_lapsed, self._lease_until_s = lease_time() >= self._lease_until_s, until_s
        for timer in self._lease_timers:
            if not timer.expired() and monotonic() < (timer.when() or 0):  # Rule 6: a lapse is final.
                timer.reschedule(0 if has_lapsed else monotonic() + until_s - lease_time())

    @contextmanager
    def _node(self) -> Iterator[tuple[grpc.aio.Channel, grpc.aio.Metadata]]:
        """Yields the channel and the headers for one call. If the node fails, later calls go to the next."""
        channel, headers = self._channels[0], grpc.aio.Metadata()
        try:
            if self._cluster_uid:
                headers.add(UID_HEADER, self._cluster_uid)
            if TOKEN_FILE:
                headers.add("authorization", f"Bearer {Path(TOKEN_FILE).read_text().strip()}")
            yield channel, headers
        except (grpc.aio.AioRpcError, OSError) as cause:
            error = CallError(cause)
            if error.reason in ENDS_THE_SESSION:  # Rules 13 and 14.
                self.is_over = True
                self._set_lease(0)
            elif error.reason not in SAME_ON_EVERY_NODE and channel is self._channels[0]:
                self._channels.rotate(-1)
            raise error from cause


async def run_sessions(work: Callable[[Session], Coroutine[None, None, None]]) -> None:
    """Calls `work` again and again, under one session after another, until SIGINT or SIGTERM."""

    async def run(session: Session) -> None:
        await session.open()
        async with asyncio.TaskGroup() as tasks:
            keeper = tasks.create_task(session.keep_alive())
            while session.may_continue():
                await work(session)
            keeper.cancel()

    def stop() -> None:
        stopping.set()
        loop.call_later(STOP_WAIT_S, running.cancel)  # Purges would wait for an upload that is cancelled.

    loop = asyncio.get_running_loop()
    for number in (signal.SIGINT, signal.SIGTERM):
        loop.add_signal_handler(number, stop)
    while not stopping.is_set():
        session = Session()
        running = asyncio.create_task(run(session))
        try:
            with suppress(asyncio.CancelledError):
                await running
        finally:
            await session.close()


# --------------------------------------------------------------------------------------------------- store

Upload = Callable[[Session, str, Path], Awaitable[str]]
"""Stores a file in the stream of this name, and returns its key."""


def key_of(stream: Stream, path: Path) -> str:
    return f"{stream.prefix}{NODE_ID}.{path.name}"  # Another try overwrites the same object.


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


class Link:
    """On a slow link, requests that share it would reach their timeout together, again and again.

    After a large request has timed out, fewer requests therefore run beside a large one, until the link has
    proved that it can carry more.
    """

    def __init__(self) -> None:
        self._large: list[asyncio.Event] = []  # The running requests come first. Their events are set.
        self._small: list[asyncio.Event] = []
        self._requests_max: int | None = None  # For each of the two kinds.
        self._timed_out_bytes = 0

    @asynccontextmanager
    async def carry(self, body: bytes) -> AsyncIterator[None]:
        is_large = len(body) >= LARGE_FILE_BYTES
        kind, turn = self._large if is_large else self._small, asyncio.Event()
        kind.append(turn)
        self._admit()
        try:
            await turn.wait()
            with self._measure(len(body)) if is_large else nullcontext():
                yield
        finally:
            kind.remove(turn)
            self._admit()

    def _admit(self) -> None:
        limit = self._requests_max if self._large else None
        for turn in self._large[:limit] + self._small[:limit]:
            turn.set()

    @contextmanager
    def _measure(self, size_bytes: int) -> Iterator[None]:
        start_s = monotonic()
        try:
            yield
        except Exception:
            if monotonic() - start_s > SLOW_BATCH_S:
                self._requests_max = math.ceil(sum(turn.is_set() for turn in self._large) / 2)
                self._timed_out_bytes = max(self._timed_out_bytes, size_bytes)
            raise
        if self._requests_max and (monotonic() - start_s) / size_bytes * self._timed_out_bytes < SLOW_BATCH_S:
            self._requests_max += 1


class S3Store:
    """boto3 cannot abort a request. It therefore only signs them, and httpx sends them (rule 10)."""

    def __init__(self, bucket: str) -> None:
        config = Config(signature_version="s3v4", s3={"addressing_style": "path"})
        self._s3 = boto3.client("s3", region_name=os.getenv("AWS_REGION", "us-east-1"), config=config)
        self._has_checksums = vars(self._s3.meta.config)["request_checksum_calculation"] == "when_supported"
        self._bucket = bucket
        self._link = Link()
        tls = ssl.create_default_context(cafile=os.getenv("AWS_CA_BUNDLE"))
        self._http = httpx.AsyncClient(verify=tls, timeout=None)  # The permit limits the time.

    async def upload(self, session: Session, name: str, path: Path) -> str:
        if path.stat().st_size > PART_BYTES:
            return await self._upload_in_parts(session, name, path)
        body = await asyncio.to_thread(path.read_bytes)
        async with self._link.carry(body), session.permit(name) as (stream, deadline_s):
            key = key_of(stream, path)
            await self._call("put_object", deadline_s, body, Key=key, **self._checksum(body))
        return key

    async def _upload_in_parts(self, session: Session, name: str, path: Path) -> str:
        """Each request has its own permit. The deadline therefore limits a part, not the file."""
        async with session.permit(name) as (first, deadline_s):
            ids = {"Key": key_of(first, path)}
            algorithm = {"ChecksumAlgorithm": "CRC32"} if self._has_checksums else {}
            created = await self._call("create_multipart_upload", deadline_s, b"", **ids, **algorithm)
            ids["UploadId"] = xml_field(created, "UploadId")

        @asynccontextmanager
        async def next_permit() -> AsyncIterator[float]:
            async with session.permit(name) as (stream, deadline_s):
                if stream.incarnation != first.incarnation:  # Rule 9.
                    raise NotAppliedError("the stream was created again during the upload")
                yield deadline_s

        try:
            parts = ElementTree.Element("CompleteMultipartUpload")
            with path.open("rb") as file:
                while body := await asyncio.to_thread(file.read, PART_BYTES):
                    fields: dict[str, str | int] = {"PartNumber": len(parts) + 1, **self._checksum(body)}
                    async with self._link.carry(body), next_permit() as deadline_s:
                        stored = await self._call("upload_part", deadline_s, body, **ids, **fields)
                    part = ElementTree.SubElement(parts, "Part")
                    for tag, value in {**fields, "ETag": stored.headers["etag"]}.items():
                        ElementTree.SubElement(part, tag).text = str(value)
            async with next_permit() as deadline_s:
                body = ElementTree.tostring(parts)
                xml_field(await self._call("complete_multipart_upload", deadline_s, body, **ids), "ETag")
        except BaseException:
            try:  # An abort writes nothing, and needs no permit.
                async with asyncio.timeout(CALL_TIMEOUT_S):
                    await self._call("abort_multipart_upload", lease_time() + CALL_TIMEOUT_S, b"", **ids)
            except Exception as error:
                log.warning("left an unfinished upload of %s: %r", ids["Key"], error)
            raise
        return ids["Key"]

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


async def copy_to_directory(session: Session, name: str, path: Path) -> str:
    """For `npm start`, whose bucket is a directory. A write to a file cannot be aborted."""

    def copy(target: Path) -> None:
        target.parent.mkdir(parents=True, exist_ok=True)
        with shutil.copyfile(path, target).open("rb+") as file:
            os.fsync(file)

    async with session.permit(name) as (stream, _):
        await asyncio.to_thread(copy, Path(BUCKET, key_of(stream, path)))
    return key_of(stream, path)


# --------------------------------------------------------------------------------------------------- spool


def names_in(folder: Path, is_wanted: Callable[[os.DirEntry[str]], bool]) -> list[str]:
    """Skips names with a leading dot: a producer writes under such a name, and renames the complete file."""
    with os.scandir(folder) as entries:
        visible = (entry for entry in entries if not entry.name.startswith(".") and not entry.is_symlink())
        return sorted(entry.name for entry in visible if is_wanted(entry))


class Lane:
    """Large and small files take their turns apart, so that a small file never waits for a large one."""

    def __init__(self, *, is_large: bool) -> None:
        self._is_large = is_large
        self.turns = asyncio.Semaphore(BATCHES_AT_ONCE_MAX)
        self.backlogs: dict[str, int] = {}  # The number of files with which each stream's task has begun.

    def takes(self, entry: os.DirEntry[str]) -> bool:
        try:
            return entry.is_file() and (entry.stat().st_size >= LARGE_FILE_BYTES) == self._is_large
        except FileNotFoundError:  # The other lane has taken the file.
            return False


class Spool:
    def __init__(self, upload: Upload) -> None:
        self._upload = upload
        self._lanes = (Lane(is_large=False), Lane(is_large=True))

    async def ingest_all(self, session: Session) -> None:
        """Each stream has its own task in each lane, so that a busy or failing stream stops no other."""
        tasks: dict[tuple[str, Lane], asyncio.Task[None]] = {}
        async with asyncio.TaskGroup() as group:
            while session.may_continue():
                tasks = {key: task for key, task in tasks.items() if not task.done()}
                for name in names_in(SPOOL, lambda entry: entry.is_dir() and entry.name != "lost+found"):
                    for lane in self._lanes:
                        if (name, lane) not in tasks:
                            tasks[name, lane] = group.create_task(self._ingest_folder(session, name, lane))
                await asyncio.sleep(PAUSE_S)

    async def _ingest_folder(self, session: Session, name: str, lane: Lane) -> None:
        """Gives each file of one stream and lane a single try, so files that always fail hide no others."""
        other = next(each for each in self._lanes if each is not lane)
        pauses = 1  # Listing the other lane's backlog every second would cost more than uploading it.
        while pauses * FILES_PER_PAUSE < other.backlogs.get(name, 0) and session.may_continue():
            await asyncio.sleep(PAUSE_S)
            pauses += 1
        try:
            files = deque(await asyncio.to_thread(names_in, SPOOL / name, lane.takes))
        except OSError as error:
            log.warning("skipped the folder %s: %s", name, error)
            return
        lane.backlogs[name] = len(files)
        count = 1
        while files:
            async with lane.turns:  # Limits the memory and the load on the link.
                if not session.may_continue():
                    break
                start_s = monotonic()
                batch = [SPOOL / name / files.popleft() for _ in range(min(count, len(files)))]
                results = await asyncio.gather(*(self._try(session, name, path) for path in batch))
            # On a slow link, too many uploads at once would all time out, and none would be stored.
            is_slow = monotonic() - start_s > SLOW_BATCH_S
            count = math.ceil(count / 2) if is_slow else min(count + 1, BATCH_FILES_MAX)
            if not any(results):
                await asyncio.sleep(PAUSE_S)
        del lane.backlogs[name]

    async def _try(self, session: Session, name: str, path: Path) -> bool:
        try:
            await self._ingest(session, name, path)
        except Exception as error:
            log.warning("kept %s/%s for another try: %r", name, path.name, error)
            return False
        return True

    async def _ingest(self, session: Session, name: str, path: Path) -> None:
        # With a unique name, a later file of the old name is neither removed with it nor stored over it.
        if not re.match(r"[0-9a-f]{16}_", path.name):
            path = path.rename(path.with_name(f"{secrets.token_hex(8)}_{path.name}"))
        try:
            key = await self._upload(session, name, path)
        except StreamGoneError:  # The file moves aside: a person may still create or undelete its stream.
            folder = SPOOL / ".discarded" / name
            folder.mkdir(parents=True, exist_ok=True)
            path.rename(folder / path.name)
            advice = "move it back after an undelete"
            log.warning("no stream %s is ACTIVE: moved %s to %s; %s", name, path.name, folder, advice)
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
    spool = Spool(S3Store(s3_url[1]).upload if s3_url else copy_to_directory)
    asyncio.run(run_sessions(spool.ingest_all))


if __name__ == "__main__":
    main()
