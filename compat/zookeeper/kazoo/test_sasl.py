"""Tests kazoo's logins against the tree at the addresses in the variable ZOOKEEPER.

The ticket cache belongs to ann. The servers know the password "secret" of bob.
"""

import logging
import os
import queue
import unittest
from logging.handlers import QueueHandler

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError
from kazoo.security import ACL, CREATOR_ALL_ACL, Id, Permissions

PATIENCE = 60
KERBEROS = {"mechanism": "GSSAPI", "service": "zookeeper"}
PASSWORD = {"mechanism": "DIGEST-MD5", "username": "bob", "password": "secret"}


class SaslTest(unittest.TestCase):
    def client(self, login, **options):
        client = KazooClient(os.environ["ZOOKEEPER"], sasl_options=login, **options)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        return client

    def connect(self, login):
        client = self.client(login)
        client.start(PATIENCE)
        return client

    def check_protection(self, login, name, other_login):
        owner = self.connect(login)
        path = owner.create("/kazoo-", acl=CREATOR_ALL_ACL, sequence=True)
        self.assertEqual(owner.get_acls(path)[0], [ACL(Permissions.ALL, Id("sasl", name))])
        self.assertEqual(self.connect(login).set(path, b"changed").version, 1)
        for stranger in self.connect(None), self.connect(other_login):
            self.assertRaises(NoAuthError, stranger.set, path, b"")

    def test_kerberos_protects_a_znode(self):
        self.check_protection(KERBEROS, "ann@EXAMPLE.TEST", PASSWORD)

    def test_password_protects_a_znode(self):
        self.check_protection(PASSWORD, "bob", KERBEROS)

    def test_wrong_password_is_refused(self):
        # Only kazoo's log tells a failed login from a server that is down.
        records = queue.Queue()
        logger = logging.getLogger("refused")
        logger.addHandler(QueueHandler(records))
        self.client(PASSWORD | {"password": "wrong"}, logger=logger).start_async()
        self.assertIn("AUTH_FAILED", records.get(timeout=PATIENCE).getMessage())


if __name__ == "__main__":
    unittest.main()
