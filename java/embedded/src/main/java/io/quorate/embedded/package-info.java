/// A cluster that an application starts for itself.
@NullMarked
package io.quorate.embedded;

import org.jspecify.annotations.NullMarked;
