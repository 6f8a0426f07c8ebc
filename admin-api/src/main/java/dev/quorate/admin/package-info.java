/**
 * The admin HTTP API of a member: its routes, a record for each JSON body, and a typed client.
 *
 * <p>The components of the records are the JSON fields, in order. They are released, so they must not be renamed.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.admin;
