package dev.quorate.ensemble.zab;

/** The role of a member that takes no part in the protocol, before it starts or after its disk has failed. */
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
    public Next onFenced(long zxid) {
        context.log().onFenced(zxid);
        return Next.STAY;
    }

    @Override
    public Exclusion exclusion() {
        return reason;
    }
}
