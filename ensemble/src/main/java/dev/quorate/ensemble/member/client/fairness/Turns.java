package dev.quorate.ensemble.member.client.fairness;

import org.jspecify.annotations.Nullable;

/** Gives the clients in a {@link FairQueue} turns of a fixed cost. */
public final class Turns {
    /** One client's place in the turns. */
    public static final class Ticket extends FairQueue.User {
        private final Runnable resume;

        /** @param resume lets the client continue with its requests */
        public Ticket(Runnable resume) {
            this.resume = resume;
        }

        void resume() {
            resume.run();
        }
    }

    private final FairQueue<Ticket> queue = new FairQueue<>();
    private final long turnCost;
    private @Nullable Ticket current;
    private long spentInTurn;

    /** @param turnCost a turn ends once it has cost this much; the excess delays the client's next turn */
    Turns(long turnCost) {
        this.turnCost = turnCost;
    }

    boolean hasWaiters() {
        return !queue.isEmpty();
    }

    /**
     * Returns true if the client is in its turn, or if the resource is free and no client waits for it. Otherwise it
     * queues the client.
     */
    boolean tryEnter(Ticket ticket, boolean isFree) {
        if ((ticket == current && spentInTurn < turnCost) || (isFree && queue.isEmpty())) {
            return true;
        }
        queue.add(ticket);
        return false;
    }

    /** Counts the cost if it arises in the client's turn. Use without a wait harms no other client, and is free. */
    void charge(Ticket ticket, long cost) {
        if (ticket == current) {
            spentInTurn += cost;
            queue.charge(ticket, cost);
        }
    }

    /** Runs the turn of the next client. Returns false if no client waits. */
    boolean serveNext() {
        if (queue.isEmpty()) {
            return false;
        }
        Ticket next = queue.takeNext();
        current = next;
        spentInTurn = 0;
        next.resume();
        current = null;
        return true;
    }

    void leave(Ticket ticket) {
        queue.remove(ticket);
    }
}
