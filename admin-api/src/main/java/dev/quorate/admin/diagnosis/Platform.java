package dev.quorate.admin.diagnosis;

/** Where the members run. It selects the next step of a problem. */
public enum Platform {
    HOSTS,
    KUBERNETES;

    String choose(String onHosts, String onKubernetes) {
        return this == HOSTS ? onHosts : onKubernetes;
    }

    /** Returns a command of the tool, in quotes. */
    String command(String arguments) {
        return choose("'quorate ", "'kubectl quorate ") + arguments + "'";
    }
}
