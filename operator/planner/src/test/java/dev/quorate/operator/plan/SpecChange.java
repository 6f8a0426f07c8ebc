package dev.quorate.operator.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.plan.step.Effect;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A new value for one field of a spec.
 *
 * @param effect what it does to three healthy members with default settings
 */
record SpecChange(String pointer, String yaml, Effect effect) {
    private static final ObjectMapper YAML = new YAMLMapper();

    static final List<SpecChange> ALL = """
            auth                                     | RollingRestart | {usersSecret: users}
            backup                                   | Live           | {destination: {pvc: {claimName: b}}}
            bootstrap                                | None           | {fromBackup: {file: a.qbk, source: {pvc: {claimName: b}}}}
            commonAnnotations                        | Live           | {team: a}
            commonLabels                             | Live           | {team: a}
            config/maxClientCnxns                    | Live           | '7'
            config/tickTime                          | Refused        | '0'
            config/tickTime                          | RollingRestart | '1000'
            heal/replaceAfterSeconds                 | Live           | 86400
            hibernated                               | Stop           | true
            image                                    | RollingRestart | i:latest
            jvm/heapPercent                          | RollingRestart | 50
            jvm/options                              | RollingRestart | [-Xss1m]
            levelSettleSeconds                       | Live           | 7200
            maintenance                              | Live           | {windows: [{start: '22:00', durationMinutes: 60}]}
            maxVoters                                | MemberChange   | 1
            maxVoters                                | None           | 3
            networkPolicy                            | Live           | {}
            paused                                   | Live           | true
            podTemplate/affinity                     | RollingRestart | {nodeAffinity: {}}
            podTemplate/annotations                  | RollingRestart | {a: b}
            podTemplate/automountServiceAccountToken | RollingRestart | true
            podTemplate/containerSecurityContext     | RollingRestart | {runAsUser: 7}
            podTemplate/dnsConfig                    | RollingRestart | {searches: [a]}
            podTemplate/dnsPolicy                    | RollingRestart | Default
            podTemplate/env                          | RollingRestart | [{name: TZ, value: UTC}]
            podTemplate/envFrom                      | RollingRestart | [{secretRef: {name: a}}]
            podTemplate/hostAliases                  | RollingRestart | [{ip: 192.0.2.1}]
            podTemplate/hostUsers                    | RollingRestart | false
            podTemplate/imagePullPolicy              | RollingRestart | Never
            podTemplate/imagePullSecrets             | RollingRestart | [{name: a}]
            podTemplate/initContainers               | RollingRestart | [{name: a, image: a}]
            podTemplate/labels                       | RollingRestart | {a: b}
            podTemplate/nodeSelector                 | RollingRestart | {a: b}
            podTemplate/priorityClassName            | RollingRestart | a
            podTemplate/runtimeClassName             | RollingRestart | a
            podTemplate/schedulerName                | RollingRestart | a
            podTemplate/securityContext              | RollingRestart | {runAsUser: 7}
            podTemplate/serviceAccountName           | RollingRestart | a
            podTemplate/sidecars                     | RollingRestart | [{name: b, image: b}]
            podTemplate/tolerations                  | RollingRestart | [{key: a}]
            podTemplate/topologySpreadConstraints    | RollingRestart | [{topologyKey: a}]
            podTemplate/volumeMounts                 | RollingRestart | [{name: a, mountPath: /a}]
            podTemplate/volumes                      | RollingRestart | [{name: a, emptyDir: {}}]
            preferredLeaderZones                     | Live           | [a]
            readyTimeoutSeconds                      | Live           | 900
            rebalanceClients                         | Live           | true
            recovery                                 | Live           | {lostMembers: [90]}
            replicas                                 | MemberChange   | 1
            replicas                                 | MemberChange   | 4
            replicas                                 | MemberChange   | 5
            resources/limits/memory                  | Refused        | 256Mi
            resources/limits/memory                  | RollingRestart | 2Gi
            resources/requests/cpu                   | None           | 100m
            restartedAt                              | RollingRestart | now
            restore                                  | Stop           | {fromBackup: {file: a.qbk, source: {pvc: {claimName: b}}}, replacesClusterId: cr}
            rolloutName                              | RollingRestart | next
            services/advertiseMembers                | Live           | true
            services/client                          | Live           | {type: NodePort}
            services/leader                          | Live           | {labels: {a: b}}
            services/members                         | Live           | {labels: {a: b}}
            services/metrics                         | Live           | {labels: {a: b}}
            storage/accessMode                       | None           | ReadWriteOnce
            storage/claimPolicy                      | Live           | Delete
            storage/className                        | NewVolumes     | fast
            storage/log                              | NewVolumes     | {size: 1Gi}
            storage/size                             | Refused        | 0.5Gi
            storage/size                             | VolumeExpansion | 2Gi
            tenants                                  | Live           | {namespaces: [shop]}
            tls                                      | RollingRestart | {clients: Optional}
            tls                                      | RollingRestart | {}
            """.lines()
            .map(line -> line.split(" +\\| "))
            .map(cells -> new SpecChange(cells[0], cells[2], Effect.valueOf(cells[1])))
            .toList();

    /** Takes fewer from the Pod template, whose fields all act alike. The cluster model has no rollouts, and starts no Job by itself. */
    static SpecChange random(SplittableRandom random) {
        SpecChange change = ALL.get(random.nextInt(ALL.size()));
        return change.pointer.matches("rolloutName|restore")
                        || (change.pointer.startsWith("podTemplate") && random.nextInt(8) > 0)
                ? random(random)
                : change;
    }

    EnsembleSpec applyTo(EnsembleSpec spec) {
        return set(spec, pointer, yaml);
    }

    /** Gives the field the value that it has in the other spec. */
    EnsembleSpec revert(EnsembleSpec spec, EnsembleSpec other) {
        return set(spec, pointer, YAML.valueToTree(other).at("/" + pointer).toString());
    }

    /** An empty text removes the field. */
    static EnsembleSpec set(EnsembleSpec spec, String pointer, String yaml) {
        ObjectNode root = YAML.valueToTree(spec);
        int slash = pointer.lastIndexOf('/');
        ObjectNode parent = slash < 0 ? root : root.withObject("/" + pointer.substring(0, slash));
        try {
            parent.set(pointer.substring(slash + 1), YAML.readTree(yaml));
            parent.removeIf(JsonNode::isMissingNode);
            return YAML.treeToValue(root, EnsembleSpec.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
