package dev.quorate.operator.desired.config;

import java.util.List;

/** Lists the optional features of the members' Pods. */
public final class PodFeatures {
    public static final List<PodFeature> ALL = List.of(new JvmOptions(), new MemberTls(), new MemberAuth());

    private PodFeatures() {}
}
