package dev.quorate.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.SplittableRandom;

/** The shapes of the subtree below {@link #ROOT}. Its znodes are numbered from 0, parents first. */
enum Shape {
    /** A thousand znodes for each parent. */
    WIDE(100, 500),
    FLAT(100, 500),
    /** Chains of a hundred znodes. */
    DEEP(100, 500),
    /** Like {@link #WIDE}, with names of 200 characters. */
    LONG(100, 500),
    /** Flat, with values that cannot be compressed. */
    VALUES(500_000, 1);

    static final String ROOT = "/tree";

    private final int dataBytes;
    private final int batch;

    Shape(int dataBytes, int batch) {
        this.dataBytes = dataBytes;
        this.batch = batch;
    }

    /** The number of znodes in one multi. */
    int batch() {
        return batch;
    }

    String path(int number) {
        return switch (this) {
            case WIDE -> wide(number, "");
            case LONG -> wide(number, "x".repeat(196));
            case FLAT, VALUES -> ROOT + "/" + number;
            case DEEP -> ROOT + "/c" + number / 100 + "/d".repeat(number % 100);
        };
    }

    private static String wide(int number, String padding) {
        return ROOT + "/p" + number / 1000 + padding + (number % 1000 == 0 ? "" : "/n" + number % 1000 + padding);
    }

    byte[] data(int number) {
        var data = new byte[dataBytes];
        if (this == VALUES) {
            new SplittableRandom(number).nextBytes(data);
        } else {
            Arrays.fill(data, (byte) 'v');
            byte[] digits = Integer.toString(number).getBytes(UTF_8);
            System.arraycopy(digits, 0, data, 0, digits.length);
        }
        return data;
    }
}
