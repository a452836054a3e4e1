/// The abstractions for the calls of clients, independent of their transport.
///
/// Each service declares its methods in a [MethodTable]. An [ApiMethod] states all that the node
/// knows about one method: its gRPC descriptor, [Scope], [Right], audit target, JSON paths and
/// handler. [RpcMethods] finds the methods of a running node by their full names.
@NullMarked
package io.quorate.services.rpc;

import org.jspecify.annotations.NullMarked;
