package dev.quorate.ensemble.member.port;

/** Randomness: cryptographically strong in production, from a seed in the simulator. */
public interface RandomSource {
    long nextLong();

    void nextBytes(byte[] bytes);
}
