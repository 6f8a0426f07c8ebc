package dev.quorate.sim.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The contents that one direction of a link has had in a search. Each exists once, and has a number. */
final class Channels {
    private record Content(List<Integer> inputs, boolean isCut) {}

    private final Interner<Input> inputs;
    private final Map<Content, Channel> byContent = new HashMap<>();
    private final List<Channel> byNumber = new ArrayList<>();

    Channels(Interner<Input> inputs) {
        this.inputs = inputs;
    }

    Channel get(int number) {
        return byNumber.get(number);
    }

    /** Returns the channel of a link that was just replaced or cut. It holds only the events that report that. */
    Channel of(List<Input> linkEvents, boolean isCut) {
        return of(new Content(linkEvents.stream().map(inputs::numberOf).toList(), isCut));
    }

    private Channel of(Content content) {
        return byContent.computeIfAbsent(content, unused -> {
            byNumber.add(new Channel(byNumber.size(), content));
            return byNumber.getLast();
        });
    }

    /** An immutable queue of the inputs that a member has yet to receive from one peer. */
    final class Channel {
        private final int number;
        private final Content content;
        private final int linkEvents;
        private final Map<Integer, Channel> longer = new HashMap<>(2);
        private @Nullable Channel rest;

        private Channel(int number, Content content) {
            this.number = number;
            this.content = content;
            this.linkEvents = (int) content.inputs().stream()
                    .map(inputs::get)
                    .filter(input -> input instanceof Input.LinkUp || input instanceof Input.LinkDown)
                    .count();
        }

        int number() {
            return number;
        }

        boolean isEmpty() {
            return content.inputs().isEmpty();
        }

        int messages() {
            return content.inputs().size() - linkEvents;
        }

        boolean isCut() {
            return content.isCut();
        }

        /** Whether the receiver knows the current link. Until then, whatever it sends goes to a closed one. */
        boolean isReceiverConnected() {
            return linkEvents == 0 && !content.isCut();
        }

        int first() {
            return content.inputs().getFirst();
        }

        Channel withoutFirst() {
            if (rest == null) {
                List<Integer> all = content.inputs();
                rest = of(new Content(List.copyOf(all.subList(1, all.size())), content.isCut()));
            }
            return rest;
        }

        Channel plus(int input) {
            Channel known = longer.get(input);
            if (known == null) {
                List<Integer> all = new ArrayList<>(content.inputs());
                all.add(input);
                known = of(new Content(List.copyOf(all), content.isCut()));
                longer.put(input, known);
            }
            return known;
        }
    }
}
