/** {@code bin/soak}: one ensemble for hours, under load and faults, with checks of its history and its resources. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.soak;
