@org.jspecify.annotations.NullMarked
package dev.quorate.operator.plan.state;
