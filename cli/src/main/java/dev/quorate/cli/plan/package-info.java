/** The forecast for changed Ensembles. Start at {@link PlanCommand}. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.plan;
