package dev.quorate.crds;

/** The validation rules for {@code spec.config}, in the Common Expression Language. */
final class SettingsRules {
    /** The settings that {@code spec.config} may contain. */
    static final String NAMES = "tickTime, maxClientCnxns, minSessionTimeout, maxSessionTimeout, snapCount, "
            + "autopurge.snapRetainCount, autopurge.purgeInterval, 4lw.commands.whitelist, jute.maxbuffer, "
            + "quorate.peerTimeoutMs";

    static final String KNOWN = "self.all(key, key in ['tickTime', 'maxClientCnxns', 'minSessionTimeout', "
            + "'maxSessionTimeout', 'snapCount', 'autopurge.snapRetainCount', 'autopurge.purgeInterval', "
            + "'4lw.commands.whitelist', 'jute.maxbuffer', 'quorate.peerTimeoutMs'])";

    static final String NUMBERS =
            "self.all(key, key == '4lw.commands.whitelist' || " + "self[key].matches('^(-1|[0-9]{1,10})$'))";

    /**
     * Compares the two timeouts only if both are set and positive, since others are derived from the tick time. The
     * numbers are compared as strings, first by length.
     */
    static final String TIMEOUTS = "!['minSessionTimeout', 'maxSessionTimeout'].all(key, key in self && "
            + "self[key].matches('^[1-9][0-9]{0,9}$')) || "
            + "self['minSessionTimeout'].size() < self['maxSessionTimeout'].size() || "
            + "(self['minSessionTimeout'].size() == self['maxSessionTimeout'].size() && "
            + "self['minSessionTimeout'] <= self['maxSessionTimeout'])";

    private SettingsRules() {}
}
