/** The places that hold backups: directories and S3 buckets. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.backup.store;
