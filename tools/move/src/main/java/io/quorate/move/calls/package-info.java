/// The calls to etcd and to the group, with logins and retries at other members.
@NullMarked
package io.quorate.move.calls;

import org.jspecify.annotations.NullMarked;
