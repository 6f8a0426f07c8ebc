/** What administrators do on a healthy network, on real processes. None of it may cost a session or a write. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.routine;
