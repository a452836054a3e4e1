/// Serves the clients of ZooKeeper. [io.quorate.store.zookeeper] describes the state of a tree.
///
/// A connection is one stream of [TreeService#CONNECT], and each message holds whole frames. So the
/// authorizer, the routing, the forwarding and the simulator treat it like any other call.
///
/// | promise of ZooKeeper | rule | class |
/// | --- | --- | --- |
/// | Requests take effect in their order. | A connection has one step under way. | [Connection] |
/// | A lost request does not take effect later. | An unknown outcome closes the connection, and the next one gets a higher number. | [Connection], [SessionHandshake] |
/// | A client never sees an older state. | Connecting is a command, which the node has applied when it answers. | [SessionHandshake] |
/// | A client notices a lost connection before its session expires. | A node sends only shortly after a confirmed renewal. | [Renewals] |
/// | An event follows the reply that sets its watch, and precedes the changed data. | Events wait while a worker reads. | [Watches] |
/// | No event is lost at a reconnect. | Only reads and writes raise the zxid of replies. | [Connection] |
@NullMarked
package io.quorate.services.zookeeper;

import org.jspecify.annotations.NullMarked;
