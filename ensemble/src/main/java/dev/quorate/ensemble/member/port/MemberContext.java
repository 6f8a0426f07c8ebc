package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.metrics.Latencies;
import org.slf4j.Logger;

/** Everything outside a member: its settings, and the ports through which it acts and reports. */
public record MemberContext(
        MemberSettings settings,
        Storage storage,
        Transport transport,
        Clock clock,
        RandomSource random,
        FatalErrorHandler fatal,
        Latencies latencies,
        Logger log) {}
