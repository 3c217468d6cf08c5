apiVersion: v2
name: sexton
description: Three Sexton nodes, which delete log streams from object storage safely
type: application
version: 4.0.0
appVersion: 4.0.0
# Start ordinals of a StatefulSet.
kubeVersion: '>=1.31.0-0'
