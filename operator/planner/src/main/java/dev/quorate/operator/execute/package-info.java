/**
 * Executes steps: their checks of live state, their writes, and the order of both. The operator, the forecast and the
 * tests' model all run this code, each with its own {@link ClusterApi} and {@link MemberApi}. Start at {@link
 * StepExecutor}.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.operator.execute;
