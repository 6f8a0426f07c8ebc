/**
 * The immutable values that enter and leave the data tree: requests, commands, outcomes, responses, snapshot records,
 * and the ZooKeeper types that they contain. This package does not depend on the tree itself.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.tree.model;
