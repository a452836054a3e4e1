/// A cluster for JUnit tests.
@NullMarked
package io.quorate.junit;

import org.jspecify.annotations.NullMarked;
