/// A node for the tests of a Spring Boot application: see [EmbeddedQuorate].
@NullMarked
package io.quorate.spring.test;

import org.jspecify.annotations.NullMarked;
