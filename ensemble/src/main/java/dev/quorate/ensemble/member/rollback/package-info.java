/**
 * Detects a disk that was reverted to an earlier state, from the watermarks that members keep of each other's disks.
 * This package uses no thread, file, socket or clock, so the server and the simulator run the same code.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.rollback;
