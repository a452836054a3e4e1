/// `quorate backup`: the commands of the continuous backup, and the ports that `io.quorate.archive`
/// needs.
@NullMarked
package io.quorate.cli.admin.backup;

import org.jspecify.annotations.NullMarked;
