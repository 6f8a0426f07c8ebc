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

/** What an ensemble is founded with. */
public final class InitialConfiguration {
    private static final int ID_BYTES = 16;

    private InitialConfiguration() {}

    /** The same member at another host. */
    public static ConfigMember withHost(String host, ConfigMember member) {
        String address = parseLine(member.id(), member.address()).withHost(host).text();
        return new ConfigMember(member.id(), member.incarnation(), member.voter(), address);
    }

    /** @throws IllegalStateException when the text is not one that a configuration may hold */
    public static ServerLine parseLine(int id, String text) {
        try {
            return ServerLine.parse(Integer.toString(id), text);
        } catch (InvalidServerLineException e) {
            throw new IllegalStateException("a configuration holds only lines that were understood", e);
        }
    }

    /** The id of an ensemble that was given none: a hash of its founding set, so every founder derives the same. */
    public static String clusterId(List<InitialMember> initialMembers) {
        StringBuilder text = new StringBuilder("quorate");
        for (InitialMember member : initialMembers) {
            text.append(' ').append(member.id()).append(':').append(Long.toHexString(member.incarnation()));
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, ID_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
