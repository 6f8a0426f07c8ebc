/** The feature suite, which times each feature through the interface that users call, at two sizes and beside a baseline. */
@NullMarked
package dev.quorate.bench.features;

import org.jspecify.annotations.NullMarked;
