/// The server and the page of `quorate lab`. The server keeps no state: the page sends the
/// parameters of a simulation run, and gets the recordings of that run. The files of the page are
/// resources of this package.
@NullMarked
package io.quorate.cli.lab;

import org.jspecify.annotations.NullMarked;
