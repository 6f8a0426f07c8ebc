/** Runs members of each product as processes with equal settings, and inspects them. */
@NullMarked
package dev.quorate.bench.server;

import org.jspecify.annotations.NullMarked;
