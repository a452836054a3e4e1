/// The alarms that refuse writes until an operator disarms them.
@NullMarked
package io.quorate.store.etcd.alarm;

import org.jspecify.annotations.NullMarked;
