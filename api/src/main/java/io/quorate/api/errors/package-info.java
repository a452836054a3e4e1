/// The errors of the API, and the limits that they name. Nodes, the client and the commands all
/// decide by a [Failure], not by its text.
@NullMarked
package io.quorate.api.errors;

import org.jspecify.annotations.NullMarked;
