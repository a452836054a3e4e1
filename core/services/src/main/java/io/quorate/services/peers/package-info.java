/// How the services of one node ask the services of others.
///
/// - A [NodeMethod] is a call to one node. [NodeApi] declares all of them, with the codecs of their
///   messages. These formats must not change, because clusters upgrade node by node.
/// - A [Survey] asks all nodes one of the small questions of `io.quorate.node.Questions`. It needs
///   no connection, and ends after a fixed time.
@NullMarked
package io.quorate.services.peers;

import org.jspecify.annotations.NullMarked;
