/// The calls that create, configure, list and delete groups, and show their leaders. The group
/// `default` serves them, because it holds the directory of groups.
@NullMarked
package io.quorate.services.directory;

import org.jspecify.annotations.NullMarked;
