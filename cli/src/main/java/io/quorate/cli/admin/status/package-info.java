/// The commands that show the state of a cluster.
@NullMarked
package io.quorate.cli.admin.status;

import org.jspecify.annotations.NullMarked;
