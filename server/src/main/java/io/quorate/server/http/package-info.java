/// HTTP/1 and WebSocket connections, the rules for browsers, and the pages for health, version and
/// metrics.
@NullMarked
package io.quorate.server.http;

import org.jspecify.annotations.NullMarked;
