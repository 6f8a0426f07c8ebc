/** Tests of the migration on Kubernetes that need no cluster. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.migrate.kube;
