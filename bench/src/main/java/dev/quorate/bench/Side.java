package dev.quorate.bench;

import dev.quorate.bench.server.Product;

/**
 * One side of the comparison.
 *
 * @param title the heading of its column
 * @param product the server that it runs; with {@code --self-check}, ZooKeeper on both sides
 */
record Side(String title, Product product) {
    static Side of(Product product) {
        return new Side(product.title(), product);
    }
}
