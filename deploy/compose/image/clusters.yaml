# The clusters of this fleet. Paths start at this folder, and addresses must work from a container, which 127.0.0.1 does not.
# docs/operations/fleet.md has the other settings. Notifications and the keys of the bucket are in .env.
preset: recommended # a full snapshot each day, and every moment of a week
defaults:
  # timezone: Asia/Shanghai # for schedules, which otherwise follow UTC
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
