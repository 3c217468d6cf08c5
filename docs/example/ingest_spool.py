"""The spool of ingest_node.py: finds the files SPOOL/STREAM/FILE, and decides when each gets a try."""

import asyncio
import logging
import math
import os
import re
import secrets
from collections import deque
from collections.abc import Awaitable, Callable
from pathlib import Path
from time import monotonic

from sexton_session import Session

PAUSE_S = 1
FILES_PER_PAUSE = 100
BATCHES_AT_ONCE_MAX = 4
BATCH_FILES_MAX = 8
LARGE_FILE_BYTES = 1024 * 1024
SLOW_BATCH_S = 15

log = logging.getLogger("ingest")

Ingest = Callable[[Session, str, Path], Awaitable[None]]
"""Takes a file of the named stream out of the spool. If it raises an error, the file gets another try."""


def names_in(folder: Path, is_wanted: Callable[[os.DirEntry[str]], bool]) -> list[str]:
    """Skips names with a leading dot: a producer writes under such a name, and renames the complete file."""
    with os.scandir(folder) as entries:
        visible = (entry for entry in entries if not entry.name.startswith(".") and not entry.is_symlink())
        return sorted(entry.name for entry in visible if is_wanted(entry))


def with_unique_name(path: Path) -> Path:
    """Renames the file, so that a later one of the old name is neither removed with it nor stored over it."""
    if re.match(r"[0-9a-f]{16}_", path.name):
        return path
    return path.rename(path.with_name(f"{secrets.token_hex(8)}_{path.name}"))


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
    def __init__(self, root: Path, ingest: Ingest) -> None:
        self._root = root
        self._ingest = ingest
        self._lanes = (Lane(is_large=False), Lane(is_large=True))

    async def ingest_all(self, session: Session) -> None:
        """Each stream has its own task in each lane, so that a busy or failing stream stops no other."""
        tasks: dict[tuple[str, Lane], asyncio.Task[None]] = {}
        async with asyncio.TaskGroup() as group:
            while session.may_continue():
                tasks = {key: task for key, task in tasks.items() if not task.done()}
                for name in names_in(self._root, lambda entry: entry.is_dir() and entry.name != "lost+found"):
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
            files = deque(await asyncio.to_thread(names_in, self._root / name, lane.takes))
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
                batch = [self._root / name / files.popleft() for _ in range(min(count, len(files)))]
                results = await asyncio.gather(*(self._try(session, name, path) for path in batch))
            # On a slow link, a large batch would make the other streams wait for long.
            is_slow = monotonic() - start_s > SLOW_BATCH_S
            count = math.ceil(count / 2) if is_slow else min(count + 1, BATCH_FILES_MAX)
            if not any(results):
                await asyncio.sleep(PAUSE_S)
        del lane.backlogs[name]

    async def _try(self, session: Session, name: str, path: Path) -> bool:
        try:
            await self._ingest(session, name, with_unique_name(path))
        except Exception as error:
            log.warning("kept %s/%s for another try: %r", name, path.name, error)
            return False
        return True
