/// `quorate move`: follows a running etcd, compares both sides, and cuts over.
@NullMarked
package io.quorate.cli.admin.move;

import org.jspecify.annotations.NullMarked;
