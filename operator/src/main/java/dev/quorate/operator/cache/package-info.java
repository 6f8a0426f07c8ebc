/** Finds the informer caches that no longer follow the API server, and replaces them. */
@NullMarked
package dev.quorate.operator.cache;

import org.jspecify.annotations.NullMarked;
