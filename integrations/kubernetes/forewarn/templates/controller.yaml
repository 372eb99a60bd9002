apiVersion: apps/v1
kind: Deployment
metadata:
  name: forewarn-controller
  namespace: {{ .Release.Namespace }}
spec:
  replicas: {{ .Values.controller.replicas }}
  selector:
    matchLabels: {{- include "forewarn.labels" "controller" | nindent 6 }}
  template:
    metadata:
      labels: {{- include "forewarn.labels" "controller" | nindent 8 }}
    spec:
      serviceAccountName: forewarn-controller
      priorityClassName: system-cluster-critical
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.controller.nodeSelector }}
      tolerations: {{ toJson .Values.controller.tolerations }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "forewarn.labels" "controller" | nindent 20 }}
      containers:
        - name: controller
          image: {{ include "forewarn.image" . }}
          args: [controller, --identity, $(POD_NAME), --mode, {{ .Values.mode }}, --max-drained, {{ quote .Values.maxDrained }}]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          resources: {{ toJson .Values.controller.resources }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            runAsGroup: 65534
            capabilities: {drop: [ALL]}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
