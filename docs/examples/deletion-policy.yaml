# Refuses to delete an Ensemble, a namespace or a CRD that has the label example.com/protected.
# Apply it outside the Helm release that it protects.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: protect-ensembles
spec:
  matchConstraints:
    objectSelector:
      matchExpressions: [{key: example.com/protected, operator: Exists}]
    resourceRules:
      - {apiGroups: [quorate.dev], apiVersions: ["*"], resources: [ensembles], operations: [DELETE]}
      # Deleting one of these removes the members, whatever the first rule says.
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
      - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], resources: [customresourcedefinitions], operations: [DELETE]}
  validations:
    - expression: "false"
      message: "it is protected. To delete it, first remove its label example.com/protected"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: protect-ensembles
spec:
  policyName: protect-ensembles
  validationActions: [Deny]
