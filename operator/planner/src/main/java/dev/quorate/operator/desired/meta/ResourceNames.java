package dev.quorate.operator.desired.meta;

import dev.quorate.crds.EnsembleNames;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names of the Kubernetes objects and DNS records of one ensemble. */
public record ResourceNames(String namespace, String ensemble) {
    /** The manager of a person's changes. Flux removes the fields of every manager whose name starts with kubectl. */
    public static final String FIELD_MANAGER = "quorate";

    /** The prefix of a kubectl command in a message. It includes the namespace, so it works in any context. */
    public String kubectl() {
        return "kubectl -n " + namespace + " ";
    }

    /** The command that sets an annotation of the Ensemble, given as {@code KEY=VALUE}. */
    public String annotateCommand(String annotation) {
        return editCommand("annotate") + " --overwrite " + annotation;
    }

    /** The command that removes an annotation from the Ensemble. */
    public String removeAnnotationCommand(String key) {
        return kubectl() + "annotate ensemble " + ensemble + " " + key + "-";
    }

    /** The command that merges a patch into the Ensemble. */
    public String patchCommand(String json) {
        return editCommand("patch") + " --type=merge -p '" + json + "'";
    }

    private String editCommand(String verb) {
        return kubectl() + verb + " ensemble " + ensemble + " --field-manager=" + FIELD_MANAGER;
    }

    /** The headless Service through which members find each other, Ready or not. */
    public String members() {
        return ensemble + "-members";
    }

    /** The Service for clients, which selects the Ready members. */
    public String client() {
        return EnsembleNames.clientService(ensemble);
    }

    /** The Service that selects the Ready Pod with the leader label. */
    public String leader() {
        return ensemble + "-leader";
    }

    /** The headless Service through which members are scraped, Ready or not. */
    public String metrics() {
        return ensemble + "-metrics";
    }

    /** The Secret that tells applications how to connect. */
    public String binding() {
        return EnsembleNames.bindingSecret(ensemble);
    }

    /** The Secret with the peer key and the admin token. */
    public String credentials() {
        return EnsembleNames.credentialsSecret(ensemble);
    }

    /** The Secret with the certificate, its key and the trusted CAs, which members mount. */
    public String memberCertificates() {
        return EnsembleNames.memberCertificatesSecret(ensemble);
    }

    /** The Secret with the operator's CA and the last certificate that it issued. */
    public String operatorCa() {
        return ensemble + "-operator-ca";
    }

    /** The cert-manager Certificate, and the Secret that cert-manager writes for it. */
    public String issuedCertificate() {
        return ensemble + "-issued-cert";
    }

    /** The CronJob of scheduled backups. */
    public String backupSchedule() {
        return ensemble + "-backup";
    }

    public String restoreJob() {
        return ensemble + "-restore";
    }

    /** The Secret with the tenants' passwords for that Job. The Ensemble's uid keeps it apart from users' Secrets. */
    public String restorePasswords(String uid) {
        return restoreJob() + "-" + uid;
    }

    public String networkPolicy() {
        return ensemble + "-members";
    }

    public String defaultNetworkPolicy() {
        return EnsembleNames.defaultNetworkPolicy(ensemble);
    }

    public String serviceAccount() {
        return ensemble + "-members";
    }

    public String disruptionBudget() {
        return ensemble + "-members";
    }

    /** The immutable ConfigMap whose content has this hash. */
    public String config(String hash) {
        return ensemble + "-config-" + hash;
    }

    /** The ConfigMap that one Pod needs in order to start. */
    public String admission(String random) {
        return ensemble + "-admission-" + random;
    }

    public String pod(int id) {
        return ensemble + "-" + id;
    }

    public String pvc(int id) {
        return "data-" + ensemble + "-" + id;
    }

    /** The PVC for a member's transaction log, if it has a separate one. */
    public String logPvc(int id) {
        return "log-" + ensemble + "-" + id;
    }

    /** The DNS name of the Service for clients. */
    public String clientHost() {
        return client() + "." + namespace + ".svc";
    }

    /** The DNS name of a member, valid from the moment its Pod has an address. */
    public String host(int id) {
        return pod(id) + "." + members() + "." + namespace + ".svc";
    }

    /** The wildcard that matches the DNS name of every member, including future ones. */
    public String anyHost() {
        return "*." + members() + "." + namespace + ".svc";
    }

    /** Returns the names of the members' Pods, separated by commas. */
    public String pods(Collection<Integer> ids) {
        return ids.stream().map(this::pod).collect(Collectors.joining(", "));
    }

    /** Finds the DNS name of a member or of the client Service in a text, and returns its namespace if that is another one. */
    public Optional<String> otherNamespaceIn(String text) {
        return Pattern.compile("(?<![-a-z0-9])(?:" + members() + "|" + client() + ")[.]([-a-z0-9]+)[.]svc:")
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(other -> !other.equals(namespace))
                .findFirst();
    }
}
