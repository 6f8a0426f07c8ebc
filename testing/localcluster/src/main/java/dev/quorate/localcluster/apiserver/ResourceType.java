package dev.quorate.localcluster.apiserver;

import org.jspecify.annotations.Nullable;

/**
 * A kind that the API server serves.
 *
 * @param group the API group; empty for the core group
 * @param version the only served version
 * @param plural the name in paths
 * @param kind the name in objects
 * @param namespaced false for cluster-scoped kinds
 * @param hasStatus whether status is a subresource, which writes to the object ignore
 * @param schema the schema of a custom resource; null for a built-in kind
 * @param scale the paths of the scale subresource; null if there is none
 */
record ResourceType(
        String group,
        String version,
        String plural,
        String kind,
        boolean namespaced,
        boolean hasStatus,
        @Nullable CustomSchema schema,
        ScaleSubresource.@Nullable Paths scale) {

    String apiVersion() {
        return group.isEmpty() ? version : group + "/" + version;
    }

    String qualifiedPlural() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    /** The merge keys of this kind's lists. */
    ListKeys listKeys() {
        return schema == null ? ListKeys.BUILT_IN : schema.listKeys();
    }

    boolean is(String otherGroup, String otherKind) {
        return group.equals(otherGroup) && kind.equals(otherKind);
    }
}
