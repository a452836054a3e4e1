/// Helpers that several commands share to report on nodes, replicas and alarms.
@NullMarked
package io.quorate.cli.admin.health;

import org.jspecify.annotations.NullMarked;
