/// The records of users, roles, rights and tokens. `io.quorate.store.cluster.users` stores and
/// checks them.
@NullMarked
package io.quorate.store.auth;

import org.jspecify.annotations.NullMarked;
