package dev.quorate.bench;

/**
 * One measurement of one build in a comparison.
 *
 * @param waitingShare the share of the machine's CPU time, from 0 to 1, that the other builds used meanwhile
 */
record Turn(Sample sample, double waitingShare) {}
