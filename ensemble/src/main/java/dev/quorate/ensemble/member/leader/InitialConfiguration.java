package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.InitialMember;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/** Helpers for the configuration with which an ensemble is bootstrapped: its server lines and its cluster id. */
public final class InitialConfiguration {
    private static final int ID_BYTES = 16;

    private InitialConfiguration() {}

    /** Returns the member with its host replaced. */
    public static ConfigMember withHost(String host, ConfigMember member) {
        String address = parseLine(member.id(), member.address()).withHost(host).text();
        return new ConfigMember(member.id(), member.incarnation(), member.voter(), address);
    }

    /** @throws IllegalStateException if the text is not a valid server line */
    public static ServerLine parseLine(int id, String text) {
        try {
            return ServerLine.parse(id, text);
        } catch (InvalidServerLineException e) {
            throw new IllegalStateException("The configuration contains an invalid server line", e);
        }
    }

    /** Derives a cluster id from a hash of the initial members, so that all of them derive the same id. */
    public static String clusterId(List<InitialMember> initialMembers) {
        StringBuilder text = new StringBuilder("quorate");
        for (InitialMember member : initialMembers) {
            text.append(' ').append(member.id()).append(':').append(Long.toHexString(member.incarnation()));
        }
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, ID_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
