"""Paces the requests of ingest_node.py on a slow link to the store. Sexton does not require this."""

import asyncio
import math
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext
from time import monotonic

SLOW_BATCH_S = 15  # A third of the time that a permit allows for a request.
LARGE_FILE_BYTES = 1024 * 1024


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
