/** The entry point of the server. {@code Main} runs the process, and {@code Server} wires the components together. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble;
