/// The accounts of a node's callers. They decide who may hold memory, and whose work runs next.
///
/// The accounts form a tree with four levels: group, user, address and connection. All classes here
/// belong to the node's loop.
///
/// | class | task |
/// | --- | --- |
/// | [AccountTree] | owns the limit, and decides whether an account has room |
/// | [Account] | one node of the tree, which exists while a call or a connection uses it |
/// | [Client] | a connection, which the node may close |
/// | [Charge] | the memory that one call holds |
/// | [RoomQueue] | the calls that wait for memory |
/// | [Evictions] | closes the connections that keep others from getting room |
/// | [FairQueue] | serves the account that has used least, by the [Prices] of work |
@NullMarked
package io.quorate.base.accounts;

import org.jspecify.annotations.NullMarked;
