/// What commands print: tables, JSON, live screens and errors.
@NullMarked
package io.quorate.cli.output;

import org.jspecify.annotations.NullMarked;
