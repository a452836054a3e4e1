/// The command with which the jobs of the Helm chart follow and repair a rollout.
@NullMarked
package io.quorate.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
