# What the operator may do in a namespace with Ensembles. Bind it there to the operator's ServiceAccount.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-operator
rules:
  # Reads what is asked for, reports, and marks what was founded. It never writes a spec.
  - apiGroups: [quorate.dev]
    resources: [ensembles]
    verbs: [get, list, watch, patch]
  - apiGroups: [quorate.dev]
    resources: [ensembles/status]
    verbs: [get, patch]
  # Owner references that block a foreground deletion.
  - apiGroups: [quorate.dev]
    resources: [ensembles/finalizers]
    verbs: [update]
  # Runs the members; deletes Pods that do not serve, or are no members any more.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch, create, patch, delete]
  # Restarts members that serve, where the disruption budget allows it.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # Makes and marks volumes; deletes those of removed members under the claim policy Delete.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, create, patch, delete]
  # It never deletes these; but some clusters let only those change the owner of an object who may delete it.
  - apiGroups: [""]
    resources: [services, serviceaccounts]
    verbs: [get, list, watch, create, patch, delete]
  # A configuration is immutable: a changed one is another object, and an unused one goes.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, delete]
  # Makes the credentials of an ensemble once, does not change them, and shows the token to members. It reads Secrets by
  # name only, and can't list them. Names are not known beforehand, so this holds for any Secret where it watches.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create]
  # At most one voter is evicted at a time.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  # Tells people what happens.
  - apiGroups: [""]
    resources: [events]
    verbs: [get, create, update, patch]
  # Only where several operators choose one by a Lease (QUORATE_LEASE).
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, patch]
---
# Optional. A member whose Pod is gone is started again only when its old process has surely ended; the node tells.
# Without this role such a member waits with the reason OldProcessMayRun.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-nodes
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  # Where the node itself is gone: whether the volume was detached from it, and is of a kind that is ever attached.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [csidrivers]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [list]
