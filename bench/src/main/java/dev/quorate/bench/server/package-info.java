/** Runs members of either product as processes with equal settings, and inspects them. */
@NullMarked
package dev.quorate.bench.server;

import org.jspecify.annotations.NullMarked;
