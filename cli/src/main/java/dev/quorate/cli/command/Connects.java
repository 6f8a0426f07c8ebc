package dev.quorate.cli.command;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Names the ports that a command uses. In {@code quorate} the command gets the options that describe these ports. In
 * {@code kubectl quorate} it gets the name of an Ensemble as its first parameter instead.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
public @interface Connects {
    Port[] value();

    /** A port of a member. */
    enum Port {
        CLIENT,
        ADMIN
    }
}
