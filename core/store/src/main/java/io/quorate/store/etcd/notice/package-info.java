/// Commands that change nothing, and only tell all nodes to delay some requests.
@NullMarked
package io.quorate.store.etcd.notice;

import org.jspecify.annotations.NullMarked;
