package dev.quorate.ensemble.config;

import dev.quorate.admin.MemberStatus.UnusableFile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the files that are read at each login: the keytab, and the {@link UserFiles}. */
public final class LoginFiles {
    /** Lets one thread at a time check a file. The others skip it, so a file that hangs holds only that thread. */
    static final class Turn {
        private final AtomicBoolean isTaken = new AtomicBoolean();

        void take(Runnable check) {
            if (isTaken.compareAndSet(false, true)) {
                try {
                    check.run();
                } finally {
                    isTaken.set(false);
                }
            }
        }
    }

    private static final class Report {
        final Turn turn = new Turn();
        final Supplier<Stream<UnusableFile>> check;
        volatile List<UnusableFile> found = List.of();

        Report(Supplier<Stream<UnusableFile>> check) {
            this.check = check;
        }
    }

    private final List<Report> reports = new ArrayList<>();
    private @Nullable UserFiles users;

    void add(Supplier<Stream<UnusableFile>> check) {
        reports.add(new Report(check));
    }

    void setUsers(UserFiles files) {
        users = files;
        add(files::unusable);
    }

    public boolean isEmpty() {
        return reports.isEmpty();
    }

    /** Revokes the logins of removed users, and looks for unusable files. If it hangs, another thread may call it. */
    public void check(Runnable onRevoked) {
        if (users != null) {
            users.checkAdmitted(onRevoked);
        }
        reports.forEach(report ->
                report.turn.take(() -> report.found = report.check.get().toList()));
    }

    Stream<UnusableFile> unusable() {
        return reports.stream().flatMap(report -> report.found.stream());
    }
}
