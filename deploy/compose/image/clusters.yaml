# This file lists the clusters to back up. Paths are relative to this directory. docs/operations/fleet.md describes the other settings.
# Notifications and the bucket's access keys are set in .env.
#
# In a container, 127.0.0.1 is the container itself. For an etcd on the Docker host, write the host's own IP address (`hostname -I`).
# etcd must listen on that address (--listen-client-urls), and with TLS its server certificate must include that address.
preset: recommended # a daily full snapshot, and point-in-time recovery for a week
defaults:
  # timezone: Asia/Shanghai # the time zone of schedules; the default is UTC
  store:
    bucket: s3://CHANGE-ME
    region: us-east-1
    # endpoint: https://s3.example.com
  encryption: { recipientsFile: recipients.txt }
clusters:
  - name: prod
    endpoints: [https://CHANGE-ME:2379]
    tls: { caFile: prod/ca.crt, certFile: prod/client.crt, keyFile: prod/client.key }
  # - name: staging
  #   endpoints: [https://10.0.1.1:2379, https://10.0.1.2:2379, https://10.0.1.3:2379]
  #   tls: { caFile: staging/ca.crt, certFile: staging/client.crt, keyFile: staging/client.key }
