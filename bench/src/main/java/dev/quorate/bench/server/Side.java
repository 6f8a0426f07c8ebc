package dev.quorate.bench.server;

/**
 * One column of the comparison.
 *
 * @param title the heading of the column
 * @param code the class path of a Java server, or the executable of another product
 */
public record Side(String title, Product product, String code) {}
