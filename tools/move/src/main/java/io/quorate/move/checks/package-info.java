/// The dry run: finds the members of etcd, and checks that Quorate will treat their clients as they
/// do.
@NullMarked
package io.quorate.move.checks;

import org.jspecify.annotations.NullMarked;
