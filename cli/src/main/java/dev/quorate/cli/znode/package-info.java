/** The commands that read and write znodes. They use only the client protocol, so they also work with ZooKeeper. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.znode;
