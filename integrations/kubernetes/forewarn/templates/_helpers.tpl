{{- define "forewarn.image" -}}
{{ required "Set image to the image that make image built, for example --set image=registry.example.org/forewarn:0.4.0" .Values.image | quote }}
{{- end }}

{{- define "forewarn.labels" -}}
app.kubernetes.io/name: forewarn
app.kubernetes.io/component: {{ . }}
{{- end }}
