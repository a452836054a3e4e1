/// The commands for groups, their protocols and their machines.
@NullMarked
package io.quorate.cli.admin.groups;

import org.jspecify.annotations.NullMarked;
