/** Tests of the benchmark. */
@NullMarked
package dev.quorate.bench.server;

import org.jspecify.annotations.NullMarked;
