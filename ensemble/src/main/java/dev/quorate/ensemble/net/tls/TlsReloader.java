package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.MemberStatus.UnusableFile;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps a {@link TlsMaterial} up to date with its files. The key pair, the CAs and the revocation lists reload apart, so
 * that a failed renewal holds back no revocation. A part whose files are unusable keeps its previous content.
 */
final class TlsReloader {
    private final TlsFiles files;
    private final boolean linksMembers;
    private TlsFiles.Contents lastRead;
    private volatile TlsMaterial material;
    private volatile List<UnusableFile> unusable = List.of();

    TlsReloader(TlsSettings.Profile profile, boolean linksMembers) {
        this.files = profile.files();
        this.linksMembers = linksMembers;
        this.material = profile.initial();
        this.lastRead = material.parts().keyPair().source();
    }

    TlsMaterial material() {
        return material;
    }

    List<UnusableFile> unusableFiles() {
        return unusable;
    }

    /** Returns whether the material has changed. Blocks. Only one thread may call this. */
    boolean reload() {
        var contents = files.read();
        // A second reading that differs means that the files were replaced during the first.
        if (!contents.equals(lastRead) && !contents.equals(files.read())) {
            return false;
        }
        lastRead = contents;
        var before = material;
        var old = before.parts();
        var problems = new ArrayList<UnusableFile>();
        var authorities = update(files.authorities(), old.authorities(), "CAs", problems);
        var revocations = update(files.revocations(), old.revocations(), "revocation lists", problems);
        boolean preventsStart = true;
        try {
            var next = with(new TlsMaterial.Parts(
                    files.keyPair().update(old.keyPair(), contents), authorities, List.of(), revocations));
            var invalid = next.validityProblem();
            if (invalid != null && !next.certificate().equals(before.certificate())) {
                preventsStart = false;
                var file = Objects.requireNonNullElse(
                        files.certificate(), files.key().file());
                throw new TlsFileException(file + " cannot be used: " + invalid);
            }
            material = next;
        } catch (TlsFileException failure) {
            var kept = ownAuthoritiesMissingFrom(authorities.items());
            problems.add(keeping(failure, kept.isEmpty() ? "key pair" : "key pair, and its CA", preventsStart));
            try {
                material = with(new TlsMaterial.Parts(old.keyPair(), authorities, kept, revocations));
            } catch (TlsFileException again) {
                problems.add(keeping(again, "CAs and revocation lists", true));
            }
        }
        unusable = List.copyOf(problems);
        return !material.parts().equals(old);
    }

    private <T> TlsPart<T> update(
            TlsPart.Format<T> format, TlsPart<T> previous, String content, List<UnusableFile> problems) {
        try {
            return format.update(previous, lastRead);
        } catch (TlsFileException failure) {
            problems.add(keeping(failure, content, true));
            return previous;
        }
    }

    private TlsMaterial with(TlsMaterial.Parts parts) throws TlsFileException {
        return parts.equals(material.parts()) ? material : new TlsMaterial(files, parts);
    }

    /** The other members have probably got the same unusable files, and so present certificates of the same CA. */
    private List<X509Certificate> ownAuthoritiesMissingFrom(List<X509Certificate> authorities) {
        var own = material.ownAndIssuers();
        return material.trusted().stream()
                .filter(each -> linksMembers && own.contains(each) && !authorities.contains(each))
                .toList();
    }

    private static UnusableFile keeping(TlsFileException failure, String content, boolean preventsStart) {
        return new UnusableFile(failure.getMessage() + ". Keeping the previous " + content, preventsStart);
    }
}
