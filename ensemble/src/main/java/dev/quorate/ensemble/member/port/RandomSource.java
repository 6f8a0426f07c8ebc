package dev.quorate.ensemble.member.port;

/** The source of random numbers: cryptographically strong in production, seeded in the simulator. */
public interface RandomSource {
    long nextLong();

    void nextBytes(byte[] bytes);
}
