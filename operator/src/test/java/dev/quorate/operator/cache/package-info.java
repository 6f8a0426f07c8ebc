/** Tests of the detection of stale caches. */
@NullMarked
package dev.quorate.operator.cache;

import org.jspecify.annotations.NullMarked;
