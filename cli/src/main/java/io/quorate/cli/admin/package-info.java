/// The commands that show and change a cluster: its members, groups, users and snapshots.
@NullMarked
package io.quorate.cli.admin;

import org.jspecify.annotations.NullMarked;
