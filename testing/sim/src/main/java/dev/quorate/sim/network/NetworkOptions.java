package dev.quorate.sim.network;

/**
 * The timing of the simulated network.
 *
 * @param delayMinNs minimum delay of a message
 * @param delayMeanNs mean of the exponentially distributed additional delay
 * @param redialMaxNs upper bound of the random pause before a reconnect
 */
public record NetworkOptions(long delayMinNs, long delayMeanNs, long redialMaxNs) {}
