/** Helpers that start members as child processes. */
@org.jspecify.annotations.NullMarked
package dev.quorate.localcluster.process;
