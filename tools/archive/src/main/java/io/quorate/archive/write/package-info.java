/// Keeps an archive up to date. It is a client of the cluster, and runs on one loop. Only a
/// [BaseWriter] may be used by another thread.
@NullMarked
package io.quorate.archive.write;

import org.jspecify.annotations.NullMarked;
