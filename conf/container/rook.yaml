# Calamari beside a cluster of Rook, connected with a cephx key of its own (docs/container-image.md#kubernetes-and-rook).
# It is in the namespace of the CephCluster, because a pod can mount Secrets only from its own.
# Calamari lists hosts and disks only if the CephCluster enables the mgr module `rook` (docs/cephadm.md#rook).

# Rook creates client.calamari, and puts its key into the Secret rook-ceph-client-calamari.
# These are the caps of the profile `manage`; docs/connections.md has the others.
apiVersion: ceph.rook.io/v1
kind: CephClient
metadata:
  name: calamari
  namespace: rook-ceph
spec:
  caps:
    mon: allow rw
    mgr: allow rw
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: calamari
  namespace: rook-ceph
spec:
  # Set a storageClassName that is not served by this Ceph cluster, or Calamari stops when Ceph does
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: calamari
  namespace: rook-ceph
spec:
  # Only one server can use the volume
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: calamari
  template:
    metadata:
      labels:
        app.kubernetes.io/name: calamari
    spec:
      # It never calls Kubernetes
      automountServiceAccountToken: false
      # Kubernetes would set variables such as CALAMARI_PORT
      enableServiceLinks: false
      # Carbon writes its cache first
      terminationGracePeriodSeconds: 180
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would make the private keys readable by the group
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: calamari
          # Push the image to a registry of yours, and name it here
          image: localhost/calamari
          imagePullPolicy: IfNotPresent
          env:
            - name: CALAMARI_TLS_NAMES
              value: calamari.rook-ceph.svc
          ports:
            - name: https
              containerPort: 8443
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
          # Ten minutes, for the migration of a large database
          startupProbe:
            exec: &health
              command: [python, -m, calamari_ctl.container.health]
            periodSeconds: 10
            timeoutSeconds: 30
            failureThreshold: 60
          livenessProbe:
            exec: *health
            periodSeconds: 30
            timeoutSeconds: 30
            failureThreshold: 4
          volumeMounts:
            - name: data
              mountPath: /var/lib/calamari
            - name: tmp
              mountPath: /tmp
            - name: connection
              mountPath: /etc/calamari/connection
              readOnly: true
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: calamari
        - name: tmp
          emptyDir:
            medium: Memory
        # Kubernetes updates these files when Rook moves a monitor or rotates the key
        - name: connection
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: rook-ceph-mon-endpoints
                  items:
                    - key: data
                      path: mon_host
              - secret:
                  name: rook-ceph-client-calamari
                  items:
                    - key: calamari
                      path: key
---
apiVersion: v1
kind: Service
metadata:
  name: calamari
  namespace: rook-ceph
spec:
  selector:
    app.kubernetes.io/name: calamari
  ports:
    - name: https
      port: 8443
      targetPort: https
