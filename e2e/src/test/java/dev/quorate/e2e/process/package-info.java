/**
 * Tests that run servers as operating system processes, without Kubernetes: the start script, the tarball, backup and
 * restore, a full heap, and the process harness itself.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.process;
