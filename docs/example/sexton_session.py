"""The protocol of an ingest client, in its simple form. The numbers are the rules of proto/INGEST_CLIENT.md.

Pass your work to `run_sessions`, and send each request to the store inside `Session.permit`.
Importing this module reads no setting and starts nothing. It needs the code for proto/sexton/v1: generate
that, or put proto/ on PYTHONPATH and import `grpc_tools.protoc` first, as ingest_node.py does.
"""

import asyncio
import logging
import math
import random
import signal
import uuid
from collections import deque
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from time import monotonic, time

import grpc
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
from sexton.v1.storage_service_pb2 import ListReceiptsRequest
from sexton.v1.storage_service_pb2_grpc import StorageServiceStub
from sexton.v1.stream_pb2 import STREAM_STATE_ACTIVE, Stream
from sexton.v1.stream_service_pb2 import GetStreamRequest, ListStreamsRequest
from sexton.v1.stream_service_pb2_grpc import StreamServiceStub

CALL_TIMEOUT_S = 5
FRAME_GAP_S = 0.1
PAUSE_S = 1
STOP_WAIT_S = 10
UPLOAD_DEADLINE_S = 600  # Rule 10.
UID_HEADER = "sexton-cluster-uid"
LASTING = {"INVALID_ARGUMENT", "PERMISSION_DENIED"}
SAME_ON_EVERY_NODE = {"STREAM_NOT_FOUND", "SESSION_NOT_READY", *LASTING}
ENDS_THE_SESSION = {"SESSION_EXPIRED", "CLUSTER_REPLACED"}

log = logging.getLogger("ingest")


@dataclass(frozen=True)
class Settings:
    node_id: str
    endpoints: list[str]  # Each is HOST:PORT.
    ca_file: str | None = None  # Without it, the calls use no TLS.
    token_file: str | None = None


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

    def __init__(self, settings: Settings, previous_cluster_uid: str = "") -> None:
        # gRPC would otherwise send the calls to the machine's http_proxy.
        options = [("grpc.max_reconnect_backoff_ms", 1000), ("grpc.enable_http_proxy", 0)]
        tls = grpc.ssl_channel_credentials(Path(settings.ca_file).read_bytes()) if settings.ca_file else None
        self._channels = deque(
            grpc.aio.secure_channel(each, tls, options) if tls else grpc.aio.insecure_channel(each, options)
            for each in settings.endpoints
        )
        self._settings = settings
        self._opened = OpenedSession()
        self._previous_cluster_uid = previous_cluster_uid
        self._cluster_uid = ""
        self._known = 0
        self._pins: list[Pin] = []
        self._earlier_deletes_s: dict[int, float] = {}  # By incarnation.
        self._lease_until_s = 0.0
        self._quiet_until_s = 0.0
        self._lease_timers: set[asyncio.Timeout] = set()
        self.is_over = False
        self.is_stopping = False  # The program wants to end: running requests may finish, but begin no more.

    def successor(self) -> Session:
        """Rule 14: the next session opens only in this cluster, or in one that has taken its bucket over."""
        return Session(self._settings, self._cluster_uid or self._previous_cluster_uid)

    def may_continue(self) -> bool:
        return not self.is_over and not self.is_stopping

    async def open(self) -> None:
        """Rules 1 and 2. Tries for as long as it takes, because a restore can last hours."""
        request = OpenSessionRequest(node_id=self._settings.node_id, request_id=str(uuid.uuid4()))
        request.previous_cluster_uid = self._previous_cluster_uid
        request.upload_deadline.FromSeconds(UPLOAD_DEADLINE_S)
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

    async def earlier_delete_s(self, stream: Stream) -> float:
        """When an earlier incarnation of the name was last deleted, or 0. Call it before your request."""
        if stream.incarnation not in self._earlier_deletes_s:  # A backlog must not cost calls for each file.
            try:
                # The cluster forgets a purged stream after about a day, and keeps only its receipt.
                times_ms = [*await self._stream_deletes_ms(stream), *await self._receipt_deletes_ms(stream)]
            except CallError as error:
                raise NotAppliedError(str(error)) from error
            self._earlier_deletes_s[stream.incarnation] = max(times_ms, default=0) / 1000
        return self._earlier_deletes_s[stream.incarnation]

    async def _stream_deletes_ms(self, stream: Stream) -> list[int]:
        request = ListStreamsRequest(name_prefix=stream.name, show_deleted=True)
        times_ms: list[int] = []
        while True:
            with self._node() as (channel, headers):
                stub = StreamServiceStub(channel)
                page = await stub.ListStreams(request, metadata=headers, timeout=CALL_TIMEOUT_S)
            for each in page.streams:  # The name comes before longer ones, with its oldest incarnation first.
                if each.name != stream.name or each.incarnation >= stream.incarnation:
                    return times_ms
                times_ms.append(each.delete_time.ToMilliseconds())
            if not page.next_page_token:
                return times_ms
            request.page_token = page.next_page_token

    async def _receipt_deletes_ms(self, stream: Stream) -> list[int]:
        request = ListReceiptsRequest(name=stream.name, page_size=1000)
        times_ms: list[int] = []
        while True:
            with self._node() as (channel, headers):
                stub = StorageServiceStub(channel)
                page = await stub.ListReceipts(request, metadata=headers, timeout=CALL_TIMEOUT_S)
            earlier = (each for each in page.receipts if each.incarnation < stream.incarnation)
            times_ms.extend(each.delete_time.ToMilliseconds() for each in earlier)
            if not page.next_page_token:
                return times_ms
            request.page_token = page.next_page_token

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
                await asyncio.sleep(max(PAUSE_S / len(self._channels), error.wait_s))

    async def close(self) -> None:
        """Rule 15. If no node answers, purges wait until the lease has expired."""
        request = CloseSessionRequest(session_id=self._opened.session_id, settled=not self._pinned())
        for _ in self._settings.endpoints if request.session_id and not self.is_over else ():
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
            if token_file := self._settings.token_file:
                headers.add("authorization", f"Bearer {Path(token_file).read_text().strip()}")
            yield channel, headers
        except (grpc.aio.AioRpcError, OSError) as cause:
            error = CallError(cause)
            is_other_cluster = error.reason == "CLUSTER_REPLACED" and not self._cluster_uid  # Try the next.
            if error.reason in ENDS_THE_SESSION and not is_other_cluster:  # Rules 13 and 14.
                self.is_over = True
                self._set_lease(0)
            elif error.reason not in SAME_ON_EVERY_NODE and channel is self._channels[0]:
                self._channels.rotate(-1)
            raise error from cause


async def run_sessions(settings: Settings, work: Callable[[Session], Coroutine[None, None, None]]) -> None:
    """Calls `work` again and again, under one session after another, until SIGINT or SIGTERM."""

    async def run(session: Session) -> None:
        await session.open()
        async with asyncio.TaskGroup() as tasks:
            keeper = tasks.create_task(session.keep_alive())
            while session.may_continue():
                await work(session)
            keeper.cancel()

    def stop() -> None:
        session.is_stopping = True
        loop.call_later(STOP_WAIT_S, running.cancel)  # Purges would wait for an upload that is cancelled.

    loop = asyncio.get_running_loop()
    for number in (signal.SIGINT, signal.SIGTERM):
        loop.add_signal_handler(number, stop)
    session = Session(settings)
    while True:
        running = asyncio.create_task(run(session))
        try:
            with suppress(asyncio.CancelledError):
                await running
        finally:
            await session.close()
        if session.is_stopping:
            return
        session = session.successor()
