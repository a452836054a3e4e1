"""Tests kazoo and its recipes against the tree at the addresses in the variable ZOOKEEPER."""

import os
import queue
import unittest
from concurrent.futures import ThreadPoolExecutor

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, NoAuthError, RolledBackError
from kazoo.recipe.cache import TreeCache, TreeEvent
from kazoo.security import make_digest_acl

PATIENCE = 30


class KazooTest(unittest.TestCase):
    def connect(self, **options):
        client = KazooClient(os.environ["ZOOKEEPER"], **options)
        client.start(PATIENCE)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        return client

    def test_server_names_its_version(self):
        self.assertEqual(self.connect().server_version()[:2], (3, 9))

    def test_failed_transaction_changes_nothing(self):
        client = self.connect()
        transaction = client.transaction()
        transaction.create("/kazoo-multi")
        transaction.check("/kazoo-multi", 1)
        results = [type(each) for each in transaction.commit()]
        self.assertEqual(results, [RolledBackError, BadVersionError])
        self.assertIsNone(client.exists("/kazoo-multi"))

    def test_digest_protects_a_znode(self):
        owner = self.connect(auth_data=[("digest", "ann:1")])
        owner.create("/kazoo-secret", b"s", acl=[make_digest_acl("ann", "1", all=True)])
        self.assertEqual(owner.get("/kazoo-secret")[0], b"s")
        self.assertRaises(NoAuthError, self.connect().get, "/kazoo-secret")

    def test_lock_excludes(self):
        self.connect().create("/kazoo-count", b"0")

        def increment(client):
            for _ in range(25):
                with client.Lock("/kazoo-lock"):
                    count = int(client.get("/kazoo-count")[0])
                    client.set("/kazoo-count", b"%d" % (count + 1))

        with ThreadPoolExecutor(4) as workers:
            list(workers.map(increment, [self.connect() for _ in range(4)]))
        self.assertEqual(self.connect().get("/kazoo-count")[0], b"100")

    def test_party_loses_a_member_that_leaves(self):
        member, watcher = self.connect(), self.connect()
        member.Party("/kazoo-party", "member").join()
        watcher.sync("/")
        sizes = queue.Queue()
        watcher.ChildrenWatch("/kazoo-party", lambda names: sizes.put(len(names)))
        member.stop()
        self.assertEqual([sizes.get(timeout=PATIENCE) for _ in range(2)], [1, 0])

    def test_queue_keeps_its_order(self):
        items = [b"%d" % number for number in range(20)]
        self.connect().LockingQueue("/kazoo-queue").put_all(items)
        consumer = self.connect().LockingQueue("/kazoo-queue")
        for item in items:
            self.assertEqual(consumer.get(PATIENCE), item)
            self.assertTrue(consumer.consume())

    def test_cache_follows_a_tree(self):
        cache = TreeCache(self.connect(), "/kazoo-cache")
        events = queue.Queue()
        cache.listen(events.put)
        cache.start()
        self.addCleanup(cache.close)
        first = [events.get(timeout=PATIENCE).event_type for _ in range(2)]
        self.assertEqual(first, [TreeEvent.NODE_ADDED, TreeEvent.INITIALIZED])
        self.connect().create("/kazoo-cache/a/b", "é".encode(), makepath=True)
        added = [events.get(timeout=PATIENCE).event_data for _ in range(2)]
        self.assertEqual((added[-1].path, added[-1].data.decode()), ("/kazoo-cache/a/b", "é"))


if __name__ == "__main__":
    unittest.main()
