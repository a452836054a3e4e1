/// etcd's data model, and what Quorate adds to it. The other parts build on its keys and leases.
///
/// | package | content |
/// | --- | --- |
/// | `request` | the decoded requests of etcd's API, and their outcomes |
/// | `command` | what a subject is, and how it declares its commands |
/// | `query`, `watch`, `hash` | reads: ranges, the changes that watchers receive, and hashes |
/// | `keys`, `compaction` | the subjects that write keys, and that discard old revisions |
/// | `lease`, `alarm` | the subjects of leases and of alarms |
/// | `session` | the subject of clients' numbered writes, and their stored answers |
/// | `commit`, `notice` | the subjects of transactions across groups, and of requests to delay others |
@NullMarked
package io.quorate.store.etcd;

import org.jspecify.annotations.NullMarked;
