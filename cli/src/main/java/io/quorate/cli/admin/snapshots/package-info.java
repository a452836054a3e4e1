/// The commands that save, check and restore snapshots.
@NullMarked
package io.quorate.cli.admin.snapshots;

import org.jspecify.annotations.NullMarked;
