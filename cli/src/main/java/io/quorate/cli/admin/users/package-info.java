/// The commands for users, roles and certificates.
@NullMarked
package io.quorate.cli.admin.users;

import org.jspecify.annotations.NullMarked;
