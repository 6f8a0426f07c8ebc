/** Tests the deadlines and the Lease fence of the operator's calls. */
@NullMarked
package dev.quorate.operator.client;

import org.jspecify.annotations.NullMarked;
