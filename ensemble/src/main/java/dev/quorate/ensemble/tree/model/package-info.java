@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.tree.model;
