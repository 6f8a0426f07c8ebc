package dev.quorate.cli.command;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * The example command lines at the end of a command's help. A test parses each one.
 *
 * <p>For {@code kubectl quorate}, an Ensemble's name is added to each example that starts with {@code quorate}, and
 * examples with an option that the plugin lacks are left out.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface Examples {
    String[] value();
}
