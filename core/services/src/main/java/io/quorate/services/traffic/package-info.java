/// Limits the rates of groups, and shows who causes a load.
@NullMarked
package io.quorate.services.traffic;

import org.jspecify.annotations.NullMarked;
