/// Discards old revisions. The storage removes their versions later.
@NullMarked
package io.quorate.store.etcd.compaction;

import org.jspecify.annotations.NullMarked;
