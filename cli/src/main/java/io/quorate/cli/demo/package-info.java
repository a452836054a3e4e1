/// `quorate demo`, and what its demonstrations do.
@NullMarked
package io.quorate.cli.demo;

import org.jspecify.annotations.NullMarked;
