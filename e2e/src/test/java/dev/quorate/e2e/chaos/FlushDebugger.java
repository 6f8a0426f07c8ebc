package dev.quorate.e2e.chaos;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.EventRequest;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.ensemble.storage.io.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs an unchanged member under the JDK's debugger, to stop it just before a chosen flush. */
final class FlushDebugger {
    /** A file of further JVM flags in each member's folder. It is read at each start. */
    static final String FLAGS_FILE = "debugger.flags";

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Map<String, String> FLUSH_METHODS =
            Map.of(NioDisk.class.getName(), "syncDir", NioDisk.class.getName() + "$NioFile", "force");

    private final MemberProcess member;
    private final VirtualMachine vm;
    private boolean isSuspended = true;

    private FlushDebugger(MemberProcess member, VirtualMachine vm) {
        this.member = member;
        this.vm = vm;
    }

    /** Starts a member whose JVM flags name {@link #FLAGS_FILE}. It waits for {@link #resume} or {@link #runTo}. */
    static FlushDebugger start(MemberProcess member)
            throws IOException, InterruptedException, IllegalConnectorArgumentsException {
        var connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketListen"))
                .findFirst()
                .orElseThrow();
        var arguments = connector.defaultArguments();
        Map.of("localAddress", "127.0.0.1", "port", "0", "timeout", Long.toString(LIMIT.toMillis()))
                .forEach((name, value) ->
                        Objects.requireNonNull(arguments.get(name)).setValue(value));
        String address = connector.startListening(arguments);
        Path flags = member.folder().resolve(FLAGS_FILE);
        try {
            String port = address.substring(address.lastIndexOf(':') + 1);
            Files.writeString(flags, "-agentlib:jdwp=transport=dt_socket,suspend=y,address=127.0.0.1:" + port);
            member.start();
            VirtualMachine vm = connector.accept(arguments);
            vm.eventQueue().remove(); // The JVM has started, and is suspended.
            return new FlushDebugger(member, vm);
        } finally {
            connector.stopListening(arguments);
            Files.writeString(flags, "");
        }
    }

    void resume() {
        isSuspended = false;
        vm.resume();
    }

    /**
     * Lets the member run until a thread is about to do this flush. That thread stays suspended, and the others go on.
     *
     * @return the server's methods on its stack, innermost first
     */
    List<String> runTo(CutPoint point) throws InterruptedException, IncompatibleThreadStateException {
        for (String name : FLUSH_METHODS.keySet()) {
            vm.classesByName(name).forEach(this::breakAtFlush);
            var loading = vm.eventRequestManager().createClassPrepareRequest();
            loading.addClassFilter(name);
            enable(loading);
        }
        if (isSuspended) {
            resume();
        }
        long endNs = System.nanoTime() + LIMIT.toNanos();
        int flushes = 0;
        while (true) {
            long leftMs = Duration.ofNanos(endNs - System.nanoTime()).toMillis();
            EventSet events = leftMs > 0 ? vm.eventQueue().remove(leftMs) : null;
            if (events == null || events.stream().anyMatch(VMDisconnectEvent.class::isInstance)) {
                throw new AssertionError("Member %d did not reach %s, after %d of %d flushes in %s:%n%s"
                        .formatted(
                                member.id(),
                                point,
                                flushes,
                                point.flush,
                                point.method,
                                member.process().logTail()));
            }
            for (Event event : events) {
                if (event instanceof ClassPrepareEvent loaded) {
                    breakAtFlush(loaded.referenceType());
                } else if (event instanceof BreakpointEvent hit) {
                    List<String> stack = stack(hit);
                    if (stack.contains(point.method) && ++flushes == point.flush) {
                        return stack;
                    }
                }
            }
            events.resume();
        }
    }

    private void breakAtFlush(ReferenceType type) {
        var method = type.methodsByName(FLUSH_METHODS.get(type.name())).getFirst();
        enable(vm.eventRequestManager().createBreakpointRequest(method.location()));
    }

    private static void enable(EventRequest request) {
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        request.enable();
    }

    private static List<String> stack(BreakpointEvent hit) throws IncompatibleThreadStateException {
        return hit.thread().frames().stream()
                .map(frame -> frame.location().method())
                .filter(method -> method.declaringType().name().matches("dev\\.quorate\\.ensemble\\.[^/]*"))
                .map(method -> method.declaringType().name().replaceAll(".*\\.", "") + "." + method.name())
                .toList();
    }
}
