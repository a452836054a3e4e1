/// The service that lets the user `root` stop and start the nodes of `quorate dev`.
@NullMarked
package io.quorate.services.dev;

import org.jspecify.annotations.NullMarked;
