"""mirror.py ADDRESS CA CERTIFICATE KEY FOLDER: keeps a file in FOLDER for each record that the certificate may see."""

import json
import os
import sys
import time
from pathlib import Path

import grpc
from comity.v1 import record_pb2, record_pb2_grpc
from google.rpc import error_details_pb2
from grpc_status import rpc_status


def write(path: Path, text: str) -> None:
    """Replaces a file in one step."""
    new = path.with_name("record-being-written")
    new.write_text(text, encoding="utf-8")
    new.replace(path)


def follow(channel: grpc.Channel, folder: Path) -> None:
    cursor = folder / "cursor"
    if not cursor.exists():
        for copy in folder.glob("record-*"):
            copy.unlink()
    request = record_pb2.WatchRecordsRequest(cursor=cursor.read_text() if cursor.exists() else "", follow=True)
    for answer in record_pb2_grpc.RecordServiceStub(channel).WatchRecords(request):
        # Files and cursor cannot change in one step. After a crash between them, the mirror starts again.
        cursor.unlink(missing_ok=True)
        for event in answer.events:
            copy = folder / f"record-{event.id}.json"
            if event.change == "gone":
                copy.unlink(missing_ok=True)
            else:
                views = {view.view: json.loads(view.document) for view in event.record.views}
                write(copy, json.dumps(views or json.loads(event.record.document)))
            print(event.change, event.id, event.reason, flush=True)
        write(cursor, answer.cursor)


def must_start_again(error: grpc.RpcError) -> bool:
    status = rpc_status.from_call(error)
    info = error_details_pb2.ErrorInfo()
    return bool(status) and any(detail.Unpack(info) and info.reason == "START_AGAIN" for detail in status.details)


def main(address: str, ca: Path, certificate: Path, key: Path, folder: Path) -> None:
    os.umask(0o077)
    folder.mkdir(exist_ok=True)
    while True:
        # The files are read each time, because the certificate is renewed.
        credentials = grpc.ssl_channel_credentials(ca.read_bytes(), key.read_bytes(), certificate.read_bytes())
        try:
            with grpc.secure_channel(address, credentials, [("grpc.keepalive_time_ms", 60_000)]) as channel:
                follow(channel, folder)
        except grpc.RpcError as error:
            print(error.details(), file=sys.stderr)
            if must_start_again(error):
                (folder / "cursor").unlink()
            elif error.code() == grpc.StatusCode.PERMISSION_DENIED:
                sys.exit(1)
        time.sleep(2)


if __name__ == "__main__":
    main(sys.argv[1], *map(Path, sys.argv[2:]))
