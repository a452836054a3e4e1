/// Compares Quorate with etcd and ZooKeeper: all get the same load on the same machine, in turn.
@org.jspecify.annotations.NullMarked
package io.quorate.bench;
