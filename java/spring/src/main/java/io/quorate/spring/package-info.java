/// The starter for Spring Boot 3.5 and 4. [QuorateAutoConfiguration] creates a client from the
/// [QuorateProperties]. Each other auto-configuration adapts that client to one library, if the
/// application has it.
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
