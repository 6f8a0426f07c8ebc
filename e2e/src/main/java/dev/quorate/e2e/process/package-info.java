/** Real server processes on loopback, which tests start, kill, pause and query. They never outlive the test's JVM. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.process;
