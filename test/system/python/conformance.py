"""The program that the conformance kit starts: the example's session and HTTP requests, without its spool."""

import asyncio
import os
import ssl
import uuid

import grpc_tools.protoc  # type: ignore[import-untyped]  # noqa: F401
import httpx
from ingest_s3 import send
from sexton_session import Session, Settings, StreamGoneError, log, run_sessions

URL = os.environ["SEXTON_UPLOAD_URL"]
# The kit speaks plain HTTP, so no time is spent on loading certificates.
http = httpx.AsyncClient(timeout=None, trust_env=False, verify=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))


async def ingest(session: Session, name: str) -> None:
    try:
        async with session.permit(name) as (stream, _):
            await send(http, httpx.Request("PUT", f"{URL}{stream.prefix}{uuid.uuid4()}", content=b"data"))
    except StreamGoneError:
        await http.delete(URL + name)
    except Exception as error:
        log.warning("kept the data of %s: %r", name, error)


async def ingest_some(session: Session) -> None:
    await asyncio.gather(*(ingest(session, name) for name in os.environ["SEXTON_STREAMS"].split(",")))
    await asyncio.sleep(0.2)


asyncio.run(run_sessions(Settings("python", os.environ["SEXTON_ENDPOINTS"].split(",")), ingest_some))
