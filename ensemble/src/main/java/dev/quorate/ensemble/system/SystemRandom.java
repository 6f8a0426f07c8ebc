package dev.quorate.ensemble.system;

import dev.quorate.ensemble.member.port.RandomSource;
import java.security.SecureRandom;

/** Provides cryptographically strong random numbers. */
public final class SystemRandom implements RandomSource {
    private final SecureRandom random = new SecureRandom();

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    @Override
    public void nextBytes(byte[] bytes) {
        random.nextBytes(bytes);
    }
}
