package dev.quorate.bench;

/** Student's t distribution, for a whole number of degrees of freedom. */
final class StudentT {
    private static final int BISECTIONS = 60;

    private StudentT() {}

    /** Returns the t for which the interval from -t to t has this probability. */
    static double criticalValue(double confidence, int degreesOfFreedom) {
        double low = 0;
        double high = Math.PI / 2;
        for (int i = 0; i < BISECTIONS; i++) {
            double angle = (low + high) / 2;
            if (probability(angle, degreesOfFreedom) < confidence) {
                low = angle;
            } else {
                high = angle;
            }
        }
        return Math.sqrt(degreesOfFreedom) * Math.tan(high);
    }

    /**
     * With t = sqrt(n) tan(angle), the density is proportional to cos(angle)^(n - 1). Its integral from 0, divided by
     * that over the quarter circle, follows from the reduction formula for powers of the cosine.
     */
    private static double probability(double angle, int degreesOfFreedom) {
        return cosinePowerIntegral(degreesOfFreedom - 1, angle)
                / cosinePowerIntegral(degreesOfFreedom - 1, Math.PI / 2);
    }

    private static double cosinePowerIntegral(int power, double angle) {
        double integral = power % 2 == 0 ? angle : Math.sin(angle);
        for (int n = power % 2 + 2; n <= power; n += 2) {
            integral = (Math.pow(Math.cos(angle), n - 1) * Math.sin(angle) + (n - 1) * integral) / n;
        }
        return integral;
    }
}
