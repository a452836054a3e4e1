/// The copy of an archive in a bucket.
@NullMarked
package io.quorate.archive.upload;

import org.jspecify.annotations.NullMarked;
