"""A write that takes effect once, a fenced lock, and a transaction across groups.

Usage: python shop.py HOST:PORT,HOST:PORT,...
"""

import random
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TypeVar

import grpc
from aetcd.rpc.rpc_pb2_grpc import KVStub, LeaseStub

import rpc_pb2 as etcd
from quorate.v1.queues_pb2 import EnterRequest, QueueRange
from quorate.v1.queues_pb2_grpc import QueuesStub
from quorate.v1.sessions_pb2 import OpenSessionRequest, SettleRequest
from quorate.v1.sessions_pb2_grpc import SessionsStub
from quorate.v1.transactions_pb2 import CommitRequest, GroupOfHeader, GroupPart, SeenRange
from quorate.v1.transactions_pb2_grpc import TransactionsStub

T = TypeVar("T")
Method = Callable[[grpc.Channel], Callable[..., T]]

# The session belongs to this group, because its name comes first among those of the transaction.
ORDERS = "orders"
STOCK = "stock"
ATTEMPTS = 5
TIMEOUT_SECONDS = 2
TTL_SECONDS = 30


class NoEffectError(Exception):
    """The write has not taken effect, and never will."""


class UnknownOutcomeError(Exception):
    """The write may have taken effect, and still can until the session writes again or ends."""


class Nodes:
    def __init__(self, endpoints: list[str]) -> None:
        self.channels = [grpc.insecure_channel(endpoint) for endpoint in endpoints]
        self.current = 0

    def call(self, method: Method[T], request: object, group: str = ORDERS, session: str = "") -> T:
        """Tries the nodes in turn, so the request must be safe to repeat."""
        metadata = [("quorate-group", group)] + ([("quorate-session", session)] if session else [])
        first, attempt = self.current, 0
        while True:
            self.current = node = (first + attempt) % len(self.channels)
            attempt += 1
            try:
                send = method(self.channels[node])
                return send(request, metadata=metadata, timeout=TIMEOUT_SECONDS)
            except grpc.RpcError as error:
                transient = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED)
                if error.code() not in transient or attempt == ATTEMPTS:
                    raise
            time.sleep(0.2 * attempt)

    def read(self, group: str, key: bytes) -> tuple[int, GroupPart]:
        """Returns a number, which is 0 for a missing key, and what a commit has to check of it."""
        answer = self.call(lambda node: KVStub(node).Range, etcd.RangeRequest(key=key), group)
        seen = SeenRange(key=key, count=answer.count, revision=answer.header.revision)
        number = GroupOfHeader.FromString(answer.header.SerializeToString()).group
        value = int(answer.kvs[0].value) if answer.kvs else 0
        return value, GroupPart(group=group, number=number, reads=[seen])


@contextmanager
def lease(nodes: Nodes) -> Iterator[int]:
    """Grants a lease, renews it in the background, and revokes it at the end."""
    grant = etcd.LeaseGrantRequest(TTL=TTL_SECONDS)
    lease_id = nodes.call(lambda node: LeaseStub(node).LeaseGrant, grant).ID
    ended = threading.Event()

    def keep_alive(node: grpc.Channel) -> Callable[..., object]:
        stream = LeaseStub(node).LeaseKeepAlive
        return lambda request, **options: list(stream(iter([request]), **options))

    def renew() -> None:
        while not ended.wait(TTL_SECONDS / 3):
            with suppress(grpc.RpcError):
                nodes.call(keep_alive, etcd.LeaseKeepAliveRequest(ID=lease_id))

    threading.Thread(target=renew, daemon=True).start()
    try:
        yield lease_id
    finally:
        ended.set()
        with suppress(grpc.RpcError):  # If the revocation fails, the lease expires.
            nodes.call(
                lambda node: LeaseStub(node).LeaseRevoke, etcd.LeaseRevokeRequest(ID=lease_id)
            )


class Session:
    """Numbers writes, so that each takes effect at most once. It takes one write at a time."""

    def __init__(self, nodes: Nodes, lease_id: int) -> None:
        request = OpenSessionRequest(lease_id=lease_id)
        self.id = nodes.call(lambda node: SessionsStub(node).Open, request).session
        self.nodes = nodes
        self.number = 0

    def write(self, method: Method[T], request: object) -> T:
        self.number += 1
        # The last number in the metadata acknowledges all earlier writes, so none of them can
        # overtake this one.
        place = f"{self.id}/{self.number}/{self.number - 1}"
        try:
            return self.nodes.call(method, request, session=place)
        except grpc.RpcError as error:
            failure = error.details()
        # An attempt may have taken effect, or may still be on its way. Settle determines the
        # outcome.
        settle = SettleRequest(session=self.id, sequence=self.number, acknowledged=self.number - 1)
        try:
            if not self.nodes.call(lambda node: SessionsStub(node).Settle, settle).took_effect:
                raise NoEffectError(f"the write had no effect: {failure}")
            return self.nodes.call(method, request, session=place)  # Gets the stored answer.
        except grpc.RpcError as error:
            raise UnknownOutcomeError(f"the outcome is unknown: {error.details()}") from error


def put(key: bytes, value: int) -> etcd.RequestOp:
    return etcd.RequestOp(request_put=etcd.PutRequest(key=key, value=b"%d" % value))


def open_shop(session: Session) -> None:
    request = etcd.PutRequest(key=b"shop", value=b"open")
    session.write(lambda node: KVStub(node).Put, request)
    print("opened the shop")


def number_invoice(nodes: Nodes, session: Session) -> None:
    """Takes the next number under the lock `invoices`, which ends with its lease."""
    with lease(nodes) as lease_id:
        queue = QueueRange(key=b"quorate/lock/invoices/", range_end=b"quorate/lock/invoices0")
        key = queue.key + b"%x" % lease_id
        enter = EnterRequest(key=key, lease=lease_id, range=queue, wait_millis=1000)
        while not (place := nodes.call(lambda node: QueuesStub(node).Enter, enter)).first:
            pass  # The node has waited, and the key keeps its place in the queue.
        token = place.created

        last, _ = nodes.read(ORDERS, b"invoice")
        # A pause can outlast the lease, so the write itself checks that the lock is still held.
        fence = etcd.Compare(
            key=key, target=etcd.Compare.CREATE, result=etcd.Compare.EQUAL, create_revision=token
        )
        request = etcd.TxnRequest(compare=[fence], success=[put(b"invoice", last + 1)])
        if not session.write(lambda node: KVStub(node).Txn, request).succeeded:
            raise NoEffectError("the write had no effect: the lock was lost")
        print(f"wrote invoice {last + 1} with the fencing token {token}")


def sell_apple(nodes: Nodes, session: Session) -> None:
    """Changes both groups or neither. After a conflict, it begins again with the reads."""
    for conflicts in range(10):
        apples, stock = nodes.read(STOCK, b"apples")
        if apples < 1:
            raise NoEffectError("no apple is left")
        sold, orders = nodes.read(ORDERS, b"sold")
        stock.writes.append(put(b"apples", apples - 1))
        orders.writes.append(put(b"sold", sold + 1))
        request = CommitRequest(parts=[orders, stock])
        if session.write(lambda node: TransactionsStub(node).Commit, request).committed:
            print(f"sold an apple: {sold + 1} sold, {apples - 1} left")
            return
        time.sleep(random.uniform(0, 0.01 * 2**conflicts))
    raise NoEffectError("the write had no effect: too many conflicts")


def main(endpoints: str = "127.0.0.1:2379") -> None:
    nodes = Nodes(endpoints.split(","))
    with lease(nodes) as lease_id:
        session = Session(nodes, lease_id)
        open_shop(session)
        number_invoice(nodes, session)
        sell_apple(nodes, session)


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except (NoEffectError, UnknownOutcomeError) as error:
        sys.exit(str(error))
    except grpc.RpcError as error:
        sys.exit(f"a call failed: {error.details()}")
