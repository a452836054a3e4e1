/// The commands that change members and leaders, and show their progress.
@NullMarked
package io.quorate.cli.admin.members;

import org.jspecify.annotations.NullMarked;
