/// Runs a node as a process: sockets, files and threads. [Server] is the handle of a node. A
/// [NodeLifecycle] starts its [Parts], [NodeLoop] runs its turns, and [Shutdown] ends it.
///
/// | package | content |
/// | --- | --- |
/// | `config` | flags, variables and the configuration file |
/// | `rpc`, `http` | the client port, and the pages for health and metrics |
/// | `pacing` | what one iteration of a loop does for one client |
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
///
/// **Threads**
///
/// | thread | work |
/// | --- | --- |
/// | `quorate-NAME-…`, with the node's name | the node loop: sockets, consensus, applying, reads from memory |
/// | `quorate-clients-…` | the client loops: connections of clients, TLS, gRPC and JSON |
/// | `quorate-journal`, `quorate-journal-files` | flushes that the loop does not do itself; preparing and deleting files |
/// | `quorate-file-check` | checking each second that no file of journal or storage was deleted |
/// | `quorate-storage` | writes to RocksDB and to value files; the slices of large deletes |
/// | `quorate-short-reads-N`, `quorate-page-reads`, `quorate-long-reads-N` | reads from storage |
/// | `quorate-preparer` | preparing commands that scan many keys: a virtual thread for each, which take turns |
/// | `quorate-reader` | reading the journal, history, images and hashes; measuring memory and disk space |
/// | others, started when needed | work that may block: defragmentation, parallel reads of large values, DNS, bcrypt, logs, TLS files, keys for tokens, large responses and JSON messages |
///
/// Results return to the loop as tasks, so the loop's data need no locks.
///
/// **Where each rule is decided**
///
/// | question | code |
/// | --- | --- |
/// | Does a node warm up before it starts? | `warmup/WarmUpTime` |
/// | How does a call that does not come through gRPC behave? | `rpc/ImitatedCall` |
/// | How much does a loop read, send, cancel and run in one iteration? | The classes in `pacing` |
/// | Is a certificate revoked? | `tls/KnownRevocations` keeps the revocations, and `services/auth/SharedRevocations` shares them. |
@NullMarked
package io.quorate.server;

import org.jspecify.annotations.NullMarked;
