"""Importing the protocol reads no variable and changes nothing in the process. conformance.py uses it."""

import logging
import os
import signal
import sys
import threading
from importlib import import_module
from unittest.mock import MagicMock, patch


def state() -> list[object]:
    hooks = [*sys.path, *sys.meta_path, signal.getsignal(signal.SIGINT), signal.getsignal(signal.SIGTERM)]
    logs = [(*each.handlers, each.level) for each in (logging.getLogger(), logging.getLogger("ingest"))]
    return [hooks, logs, threading.enumerate()]


# The libraries read variables of their own, so they are loaded first.
for library in (
    "grpc_tools.protoc",
    "google.rpc.error_details_pb2",
    "google.rpc.status_pb2",
    "sexton.v1.ingest_service_pb2_grpc",
    "sexton.v1.storage_service_pb2_grpc",
    "sexton.v1.stream_service_pb2_grpc",
):
    import_module(library)

before = state()
with patch.object(os, "environ", MagicMock()) as environment:
    import_module("sexton_session")

assert environment.mock_calls == [], environment.mock_calls
assert state() == before, (state(), before)
assert not (others := {"boto3", "httpx", "ingest_node"} & sys.modules.keys()), others
