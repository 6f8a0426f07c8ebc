/**
 * The API through which tools read and write a member's data without running a member. Its contract includes the value
 * types of {@code tree.model}, and no codec, file format or protocol type.
 *
 * <p>An {@link OfflineTree} comes from a snapshot, a {@link HistoryReplay} or an {@link OfflineDataDir}. A {@link
 * NewDataDir} makes it the first state of a new ensemble. Methods block, and no object is thread-safe. A parameter
 * {@code name} identifies the data in messages.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.offline;
