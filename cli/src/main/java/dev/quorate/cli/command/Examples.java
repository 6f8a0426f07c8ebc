package dev.quorate.cli.command;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * The command lines that end a command's help. A test parses each one. The plugin shows a line that starts with
 * {@code quorate} with an Ensemble's name added, unless the line uses an option that the plugin lacks.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface Examples {
    String[] value();
}
