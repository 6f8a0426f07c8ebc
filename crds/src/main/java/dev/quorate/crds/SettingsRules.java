package dev.quorate.crds;

/**
 * Holds the CRD's validation rule, in the Common Expression Language, that {@code minSessionTimeout} in
 * {@code spec.config} does not exceed {@code maxSessionTimeout}. The CRD's generator adds the rules that follow from
 * the list of {@link ServerSetting}.
 */
final class SettingsRules {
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
