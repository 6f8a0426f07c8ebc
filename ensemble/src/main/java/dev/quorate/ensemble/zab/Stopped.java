package dev.quorate.ensemble.zab;

/** Takes part in nothing, for good. */
final class Stopped implements Role {
    private final Context context;
    private final Exclusion reason;

    Stopped(Context context, Exclusion reason) {
        this.context = context;
        this.reason = reason;
    }

    @Override
    public PeerView.RoleName name() {
        return PeerView.RoleName.STOPPED;
    }

    @Override
    public Next start() {
        context.emit(new Effect.Fence(context.generation()));
        return Next.STAY;
    }

    @Override
    public Next fenced(long zxid) {
        context.fenced(zxid);
        return Next.STAY;
    }

    @Override
    public Exclusion stayOutReason() {
        return reason;
    }
}
