/// What a server needs for users: password hashes, signed tokens and the audit log.
@NullMarked
package io.quorate.server.auth;

import org.jspecify.annotations.NullMarked;
