/// The dry run of a cut-over. It finds the members of etcd, and checks that Quorate will treat
/// clients as those members do.
@NullMarked
package io.quorate.move.checks;

import org.jspecify.annotations.NullMarked;
