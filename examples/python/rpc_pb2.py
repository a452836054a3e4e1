"""Gives Quorate's generated modules the messages of your etcd client.

A process can load etcd's messages only once, so this file stands in for the module that protoc
would generate from rpc.proto. For another client, change the first import.
"""

# ruff: noqa: F403, F405

from aetcd.rpc.rpc_pb2 import *
from google.protobuf import descriptor_pb2, descriptor_pool

# Quorate's modules look for the messages under this file name, but some clients use another.
if DESCRIPTOR.name != "rpc.proto":
    alias = descriptor_pb2.FileDescriptorProto(
        name="rpc.proto", dependency=[DESCRIPTOR.name], public_dependency=[0]
    )
    descriptor_pool.Default().AddSerializedFile(alias.SerializeToString())
