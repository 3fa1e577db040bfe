# A database without persistent storage, and a pod from which the test sends its requests.
apiVersion: v1
kind: Pod
metadata:
  name: postgres
  labels: { app.kubernetes.io/name: postgres }
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: postgres
      image: TEST_IMAGE
      securityContext: { runAsUser: 0 }
      command: [runuser, -u, postgres, --, sh, -euc]
      args:
        - |
          PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
          cd /tmp
          initdb --username=mesh --auth=trust --encoding=UTF8 --locale=C --no-sync /tmp/data
          echo 'host all all all trust' >>/tmp/data/pg_hba.conf
          echo 'create database mesh' | postgres --single -D /tmp/data postgres
          exec postgres -D /tmp/data -k /tmp -c listen_addresses='*'
      resources: { requests: { cpu: 500m } } # without a request, a pod gets almost no processor time while nodes start
      readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 2 }
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
spec:
  selector: { app.kubernetes.io/name: postgres }
  ports: [{ port: 5432 }]
---
apiVersion: v1
kind: Pod
metadata:
  name: caller
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: caller
      image: TEST_IMAGE
      command: [sleep, "7200"]
      resources: { requests: { cpu: 250m } }
