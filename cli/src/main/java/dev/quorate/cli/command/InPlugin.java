package dev.quorate.cli.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares how a command differs in {@code kubectl quorate}: its description, its examples, and the arguments that are
 * removed or optional so that it works only on the named Ensemble.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface InPlugin {
    /** Replaces the command's header and description. */
    String description();

    /** The names of the options, and the labels of the parameters, that the plugin does not have. */
    String[] without();

    /** The labels of the parameters that become optional. */
    String[] optional() default {};

    String[] examples();
}
