/// The links to other nodes, and who may be at their ends.
///
/// | class | task |
/// | --- | --- |
/// | [Network] | the port for links |
/// | [PeerTransport] | exchanges frames with other nodes |
/// | [FailureDetector] | finds the nodes that are down, for the groups that sleep |
/// | [SilentHosts] | finds the leaders whose hosts are silent, within a few heartbeats |
/// | [Peers], [Members], [Roster] | the other nodes, and their addresses |
/// | [Handshake], [Hello], [Admission] | whom this node welcomes, and who has welcomed it |
/// | [PeerDiskIds], [StartHistory] | which data directory belongs to which node |
/// | [FoundingGuard] | keeps an empty node from founding a second cluster |
/// | [Join] | the request of an empty node for its ids |
@NullMarked
package io.quorate.node.peers;

import org.jspecify.annotations.NullMarked;
