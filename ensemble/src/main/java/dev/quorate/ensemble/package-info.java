/** The entry points. Images, scripts and units name these classes, so they cannot move. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble;
