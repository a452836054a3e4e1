/// A private network of several hosts with distant links, for benchmarks and system tests.
@NullMarked
package io.quorate.bench.network;

import org.jspecify.annotations.NullMarked;
