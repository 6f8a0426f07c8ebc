/** Tests of the benchmark. */
@NullMarked
package dev.quorate.bench.features;

import org.jspecify.annotations.NullMarked;
