/// Clients of ZooKeeper in the simulation. They send real frames, pipeline their requests, and
/// reconnect like ZooKeeper's own client.
///
/// [TreeHistory] follows the commands that replicas apply, and runs them on a [ModelTree], which
/// shares no code with the store. Each reply and event is compared with that model.
///
/// | id | check | class |
/// | --- | --- | --- |
/// | ZK1 | Writes take effect once at most, in order, and not after a reconnect, unless they were sent on a connection that the client abandoned while it reconnected. | [TreeHistory] |
/// | ZK2 | A reply equals the model's at its zxid. Zxids never fall, and `sync` is current. | [TreeClient] |
/// | ZK3 | Events keep their order, precede the data, and are never lost. | [ExpectedEvents] |
/// | ZK4 | No session expires while its client is connected, and no ephemeral outlives it. | [TreeHistory], [TreeWorkload] |
/// | ZK5 | After the faults, each client is served, also right behind its handshake. | [TreeWorkload] |
@NullMarked
package io.quorate.simulation.zookeeper;

import org.jspecify.annotations.NullMarked;
