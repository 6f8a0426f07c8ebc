package dev.quorate.bench.server;

/**
 * One of the servers that the benchmark compares: a build of a product, and a column of the results table.
 *
 * @param title the heading of the column
 * @param code the class path of a Java server, or the executable of another product
 */
public record Side(String title, Product product, String code) {}
