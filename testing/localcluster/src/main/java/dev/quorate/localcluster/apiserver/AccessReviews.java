package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/**
 * Answers SelfSubjectAccessReviews and SelfSubjectRulesReviews. There is no authorization, so everything is allowed.
 */
final class AccessReviews {
    private AccessReviews() {}

    /** Returns the response, or empty if the request is not a review. */
    static Optional<ObjectNode> answer(Request request) {
        if (!request.group().equals("authorization.k8s.io")
                || !request.method().equals("POST")
                || request.segments().isEmpty()) {
            return Optional.empty();
        }
        var review = request.object();
        var status = review.withObjectProperty("status");
        return switch (request.segments().getLast()) {
            case "selfsubjectaccessreviews" -> {
                status.put("allowed", true);
                yield Optional.of(review);
            }
            case "selfsubjectrulesreviews" -> {
                var rule = status.put("incomplete", false)
                        .putArray("resourceRules")
                        .addObject();
                rule.putArray("verbs").add("*");
                rule.putArray("apiGroups").add("*");
                rule.putArray("resources").add("*");
                status.putArray("nonResourceRules");
                yield Optional.of(review);
            }
            default -> Optional.empty();
        };
    }
}
