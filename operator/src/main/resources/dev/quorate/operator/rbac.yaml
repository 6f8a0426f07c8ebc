# The operator's permissions in a namespace with Ensembles or tenants. Bind this Role to its ServiceAccount in each one.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-operator
rules:
  # Reads specs, writes the status, and annotates bootstrapped Ensembles. The operator never changes a spec.
  - apiGroups: [quorate.dev]
    resources: [ensembles]
    verbs: [get, list, watch, patch]
  - apiGroups: [quorate.dev]
    resources: [ensembles/status]
    verbs: [get, patch]
  # Needed for owner references that block a foreground deletion.
  - apiGroups: [quorate.dev]
    resources: [ensembles/finalizers]
    verbs: [update]
  # Reports on backups, annotates them with their result, and keeps a record of each scheduled one.
  - apiGroups: [quorate.dev]
    resources: [ensemblebackups]
    verbs: [get, list, watch, create, delete, patch]
  - apiGroups: [quorate.dev]
    resources: [ensemblebackups/status]
    verbs: [get, patch]
  # Reports on tenants, and keeps a finalizer on those that ask for the deletion of their data.
  - apiGroups: [quorate.dev]
    resources: [ensembletenants]
    verbs: [get, list, watch, patch]
  - apiGroups: [quorate.dev]
    resources: [ensembletenants/status]
    verbs: [get, patch]
  # The uid of a namespace tells it from a copy or an earlier one of the same name. In a Role, this covers only the
  # Role's own namespace.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # Runs backups and restores.
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [get, list, watch, create, patch, delete]
  # Runs the members, and deletes the Pods of broken or removed members.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, create, patch, delete]
  # Marks a member as not Ready when neither the operator nor the leader can reach it, which removes it from Services.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # Restarts serving members, if the disruption budget allows it.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # Creates and annotates PVCs. Deletes those of removed members if claimPolicy is Delete, and outdated ones that never
  # had a volume.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, create, patch, delete]
  # The operator never deletes these, but some clusters require the delete verb to change owner references.
  - apiGroups: [""]
    resources: [services, serviceaccounts]
    verbs: [get, list, watch, create, patch, delete]
  # ConfigMaps are immutable: each configuration is a new object, and unused ones are deleted.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, delete]
  # Creates an ensemble's credentials, reads the admin token, and renews certificates. It deletes only an immutable
  # binding Secret, to recreate it with the CA. The operator cannot list Secrets. Their names are not known in advance,
  # so it can read and change any Secret in a watched namespace by name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, update, patch, delete]
  # For spec.tls.issuerRef. Every ensemble needs get, to find an object that its spec no longer asks for.
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [get, create, patch, delete]
  # For spec.networkPolicy and the default policy, which depends on the other policies. Every ensemble needs get.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, create, patch, delete]
  # The disruption budget allows the eviction of one voter at a time.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  # Publishes condition changes as Events, and reads those of a Pod that its node does not start.
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, create, update, patch]
  # A restore stops the old members only if the quotas admit the new PVCs. Without this, it does not check them.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
  # Needed only for leader election among operator replicas (QUORATE_LEASE).
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, patch]
---
# Optional. A member whose Pod was deleted is restarted only if its Node shows that the old process has stopped.
# Without this ClusterRole, such a member waits with the reason OldProcessMayRun.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-nodes
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  # If the Node was deleted, the operator checks that the volume is attachable and has been detached from it.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [csidrivers]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [list]
---
# Optional, for EnsembleRollouts. Bind this Role in the operator's own namespace, whether or not it watches it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-operator-rollouts
rules:
  - apiGroups: [quorate.dev]
    resources: [ensemblerollouts]
    verbs: [get, list, watch]
  - apiGroups: [quorate.dev]
    resources: [ensemblerollouts/status]
    verbs: [get, update, patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, create, patch]
