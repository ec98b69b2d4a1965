apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
spec:
  selector:
    matchLabels:
      holdfast/secured: null
  template:
    metadata:
      labels:
        holdfast/secured: null
    spec:
      containers:
        - name: holdfast
          args:
            - server
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/holdfast/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).holdfast-peers:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).holdfast-peers:2380
            - --initial-cluster=holdfast-0=http://holdfast-0.holdfast-peers:2380,holdfast-1=http://holdfast-1.holdfast-peers:2380,holdfast-2=http://holdfast-2.holdfast-peers:2380
            - --initial-cluster-state=new
            - --initial-cluster-token=holdfast
            - --listen-metrics-urls=http://0.0.0.0:2381
          env:
            # A variable can refer only to those before it.
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: MEMBER_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            # Without authentication, HTTP accepts no other names. The image of an earlier release also needs the addresses.
            - name: ETCD_HOST_WHITELIST
              value: "localhost,127.0.0.1,$(MEMBER_ADDRESS),$(POD_NAME),\
                holdfast,holdfast.$(POD_NAMESPACE),holdfast.$(POD_NAMESPACE).svc,holdfast.$(POD_NAMESPACE).svc.cluster.local,\
                holdfast-peers,holdfast-peers.$(POD_NAMESPACE),holdfast-peers.$(POD_NAMESPACE).svc,\
                holdfast-peers.$(POD_NAMESPACE).svc.cluster.local,\
                $(POD_NAME).holdfast-peers,$(POD_NAME).holdfast-peers.$(POD_NAMESPACE),$(POD_NAME).holdfast-peers.$(POD_NAMESPACE).svc,\
                $(POD_NAME).holdfast-peers.$(POD_NAMESPACE).svc.cluster.local"
            - {name: HOLDFAST_ENDPOINTS, $patch: delete}
            - {name: HOLDFAST_CACERT, $patch: delete}
            - {name: HOLDFAST_USER, $patch: delete}
            - {name: HOLDFAST_PASSWORD_FILE, $patch: delete}
          volumeMounts:
            - {mountPath: /etc/holdfast/client, $patch: delete}
            - {mountPath: /etc/holdfast/peer, $patch: delete}
            - {mountPath: /etc/holdfast/auth, $patch: delete}
      volumes:
        - {name: client, $patch: delete}
        - {name: peer, $patch: delete}
        - {name: auth, $patch: delete}
