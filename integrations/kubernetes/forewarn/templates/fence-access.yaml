{{- if (.Values.fence).secret }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: forewarn-fence
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [persistentvolumeclaims, persistentvolumes], verbs: [get]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list]}
  {{- if eq .Values.fence.mode "act" }}
  - {apiGroups: [""], resources: [nodes], verbs: [patch]}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  {{- end }}
{{ include "forewarn.account" (list . "forewarn-fence" "forewarn-fence") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: forewarn-fence, namespace: kube-node-lease}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [list, watch]}
{{ include "forewarn.binding" (list "forewarn-fence" .Release.Namespace "forewarn-fence" "kube-node-lease") }}
{{- end }}
