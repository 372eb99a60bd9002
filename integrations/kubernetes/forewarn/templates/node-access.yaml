apiVersion: v1
kind: ServiceAccount
metadata:
  name: forewarn-node
  namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: forewarn-node
rules:
  - {apiGroups: [""], resources: [nodes/status], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: forewarn-node
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: forewarn-node}
subjects:
  - {kind: ServiceAccount, name: forewarn-node, namespace: {{ .Release.Namespace }}}
---
# RBAC alone would let every node change any node's labels, capacity and conditions.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: forewarn-node
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [nodes/status], operations: [UPDATE]}
  matchConditions:
    - name: forewarn-node
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:forewarn-node'
  variables:
    - name: before
      expression: dyn(oldObject)
    - name: after
      expression: dyn(object)
    - name: own
      expression: "['ForewarnOnHold', 'HardwareDegraded', 'HardwareCorruptsData', 'HardwareFailing']"
  validations:
    - message: Forewarn may change only the node on which its pod runs
      expression: >-
        request.userInfo.?extra['authentication.kubernetes.io/node-name'].orValue([]) == [request.name]
    - message: Forewarn may change only its own conditions
      expression: >-
        ['metadata', 'status'].all(part, [variables.before, variables.after].all(side, side[part].all(key,
          key in ['conditions', 'managedFields', 'resourceVersion']
          || variables.before[part][?key] == variables.after[part][?key])))
        && variables.before.status.?conditions.orValue([]).filter(c, !(c.type in variables.own))
          == variables.after.status.?conditions.orValue([]).filter(c, !(c.type in variables.own))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: forewarn-node
spec:
  policyName: forewarn-node
  validationActions: [Deny]
