/**
 * The local cluster's API server: the part of Kubernetes' API machinery that the operator relies on.
 *
 * <p>It implements CRUD, lists with selectors, watches, all four patch types including server-side apply, subresources,
 * preconditions, finalizers, graceful Pod deletion, garbage collection and evictions. Custom resources get pruning,
 * defaults, schema validation and CEL rules. It has no authentication, authorization, quotas, admission webhooks or
 * paging.
 *
 * <p>It does not grow beyond what the quickstart needs. New Kubernetes features are tested on a real cluster.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.localcluster.apiserver;
