/// Plays scripted scenarios with a few members, for all protocols. See [Transcripts].
@NullMarked
package io.quorate.consensus.script;

import org.jspecify.annotations.NullMarked;
