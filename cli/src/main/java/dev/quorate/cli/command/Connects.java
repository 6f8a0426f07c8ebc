package dev.quorate.cli.command;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares which ports of a member a command connects to. In {@code quorate} the command gets the connection options
 * for these ports. In {@code kubectl quorate} it takes the name of an Ensemble as its first parameter, instead of
 * addresses.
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
