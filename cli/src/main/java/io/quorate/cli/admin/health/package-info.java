/// What several commands need to know about nodes, replicas and alarms.
@NullMarked
package io.quorate.cli.admin.health;

import org.jspecify.annotations.NullMarked;
