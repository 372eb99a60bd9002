# shadow: report what would be done, with no right to do it. act: cordon and evict.
mode: shadow
# The most nodes drained at once: a number, or a share such as 25%. At least one.
maxDrained: 10%

# Required: the image that `make image` built, in your registry.
image: ""
imagePullSecrets: []

# The DaemonSet. Select the nodes on which Forewarn's packages are installed.
node:
  nodeSelector:
    kubernetes.io/os: linux
  tolerations:
    - operator: Exists
  resources:
    requests: {cpu: 5m, memory: 32Mi}

controller:
  replicas: 2
  nodeSelector:
    kubernetes.io/os: linux
  tolerations: []
  resources:
    requests: {cpu: 10m, memory: 64Mi}
