/** Tests the operator's architecture, settings, logging and life cycle. */
@NullMarked
package dev.quorate.operator;

import org.jspecify.annotations.NullMarked;
