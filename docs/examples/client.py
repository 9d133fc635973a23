"""client.py ADDRESS FOLDER: what two people of a ministry do through a standard gRPC client."""

import json
import sys
import uuid
from collections.abc import Iterator
from pathlib import Path

import grpc
from comity.v1 import (
    approval_pb2,
    approval_pb2_grpc,
    list_pb2,
    list_pb2_grpc,
    record_pb2,
    record_pb2_grpc,
)
from google.rpc import error_details_pb2
from grpc_status import rpc_status

SECONDS = 30


def connect(address: str, folder: Path, person: str) -> grpc.Channel:
    """The node, as one person sees it: `operator-desk-1` by operator-desk-1.pem and operator-desk-1.key."""
    credentials = grpc.ssl_channel_credentials(
        root_certificates=(folder / "ca.pem").read_bytes(),
        private_key=(folder / f"{person}.key").read_bytes(),
        certificate_chain=(folder / f"{person}.pem").read_bytes(),
    )
    return grpc.secure_channel(address, credentials, options=[("grpc.max_receive_message_length", 64 * 1024 * 1024)])


def entries(lists: list_pb2_grpc.ListServiceStub) -> Iterator[tuple[list_pb2.Entry, str]]:
    """Every entry of the list, page by page, as this node knows it."""
    token = ""
    while True:
        request = list_pb2.ListEntriesRequest(page_size=100, page_token=token)
        page, call = lists.ListEntries.with_call(request, timeout=SECONDS, metadata=[("comity-read", "stale")])
        age = dict(call.initial_metadata()).get("comity-list-age-ms", "unknown")
        yield from ((entry, age) for entry in page.entries)
        token = page.next_page_token
        if not token:
            return


def explain(error: grpc.RpcError) -> tuple[str, list[str]]:
    """Why the node refused: a stable reason, and the invalid fields."""
    reason, fields = error.code().name, []
    status = rpc_status.from_call(error)
    for detail in status.details if status else []:
        info, request = error_details_pb2.ErrorInfo(), error_details_pb2.BadRequest()
        if detail.Unpack(info):
            reason = info.reason
        if detail.Unpack(request):
            fields = [f"{violation.field}: {violation.description}" for violation in request.field_violations]
    return reason, fields


def main() -> None:
    address, folder = sys.argv[1], Path(sys.argv[2])
    with connect(address, folder, "operator-desk-1") as desk, connect(address, folder, "approver-desk-2") as second:
        lists = list_pb2_grpc.ListServiceStub(desk)
        for entry, age in entries(lists):
            print(f"{entry.id}: {entry.subject}, as of {age} ms ago")

        records = record_pb2_grpc.RecordServiceStub(desk)
        document = {
            "title": "Director of the institute",
            "marking": {"tier": "official", "releasable_to": ["DE"]},
            "subject": {
                "kind": "person",
                "names": [{"full": "ROE, Rita", "kind": "primary"}],
                "birth_dates": ["1961~"],
            },
            "statement_of_case": "She directed the filling of munitions.",
            "involvement": ["produces"],
        }
        draft = record_pb2.CreateRecordRequest(kind=record_pb2.RECORD_KIND_PROPOSAL, request_id=uuid.uuid4().hex)
        draft.document = json.dumps({**document, "title": ""}).encode()
        try:
            records.CreateRecord(draft, timeout=SECONDS)
        except grpc.RpcError as error:
            print("refused:", *explain(error))
        draft.document = json.dumps(document).encode()
        proposal = records.CreateRecord(draft, timeout=SECONDS)
        print(f"drafted: {proposal.id}")

        version = record_pb2.RecordVersion(id=proposal.id, etag=proposal.etag)
        asked = records.ShareRecords(record_pb2.ShareRecordsRequest(records=[version], parties=["DE"]), timeout=SECONDS)
        print(f"waits for a second person: {asked.summary}")
        approvals = approval_pb2_grpc.ApprovalServiceStub(second)
        seen = approvals.GetApproval(approval_pb2.GetApprovalRequest(id=asked.id), timeout=SECONDS)
        print(f"the second person sees: {', '.join(json.loads(seen.details))}")
        decided = approvals.DecideApproval(
            approval_pb2.DecideApprovalRequest(id=asked.id, approve=True), timeout=SECONDS
        )
        print(approval_pb2.ApprovalState.Name(decided.state))

        # `from` is a word of Python's own.
        for news in lists.WatchList(list_pb2.WatchListRequest(**{"from": 0})):
            print("published:", *json.loads(news.publication.publication)["event"])
            break


if __name__ == "__main__":
    main()
