package dev.quorate.operator.plan.state;

import java.time.Instant;

/**
 * The members' switch to a certificate from a new CA, which the binding Secret already holds.
 *
 * @param time the deadline for clients to load the new CA, or when the members switched
 */
public record CaSwitch(Instant time, boolean done) {}
