/// Runs a node as a process: sockets, files and threads. [Server] is the handle of a node. A
/// [NodeLifecycle] starts its [Parts], [NodeLoop] runs its turns, and [Shutdown] ends it.
///
/// | package | content |
/// | --- | --- |
/// | `config` | flags, variables and the configuration file |
/// | `rpc`, `http` | the client port, and the pages for health and metrics |
/// | `net` | links to other nodes |
/// | `disk`, `rocksdb` | files and storage |
/// | `metrics` | what `/metrics` shows |
/// | `warmup` | runs the node's code before the start |
/// | `restore` | data directories from snapshot files, and `--force-new-cluster` |
///
/// Between two turns, the loop reads all sockets that are ready, up to 32 KiB from each client
/// connection. An exception in an input handler ends the node, as an exception in a turn does,
/// because the state is unknown then. HTTP pages only read, so a failed page returns status 500.
///
/// [io.quorate.server.config.Membership] stores the cluster's members in the file `members`, so
/// that a restart needs none of the `--initial-…` flags.
@NullMarked
package io.quorate.server;

import org.jspecify.annotations.NullMarked;
