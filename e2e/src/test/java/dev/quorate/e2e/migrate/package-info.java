/** Live migrations from real Apache ZooKeeper servers. */
@NullMarked
package dev.quorate.e2e.migrate;

import org.jspecify.annotations.NullMarked;
