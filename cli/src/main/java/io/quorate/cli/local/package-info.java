/// Clusters on this machine: `quorate dev`, and separate processes for measurements and
/// demonstrations.
@NullMarked
package io.quorate.cli.local;

import org.jspecify.annotations.NullMarked;
