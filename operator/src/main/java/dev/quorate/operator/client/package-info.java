/** Guards the operator's calls: each has a deadline, and none changes anything unless this operator holds the Lease. */
@NullMarked
package dev.quorate.operator.client;

import org.jspecify.annotations.NullMarked;
