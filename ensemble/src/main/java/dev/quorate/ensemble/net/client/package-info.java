/** The client port: connection limits, framing, and the exchange of batches with the loop. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.net.client;
