/// The files of an archive, and the catalog of what can be restored from them.
@NullMarked
package io.quorate.archive.format;

import org.jspecify.annotations.NullMarked;
