# This Prometheus configuration is for compose.yaml. It discovers the containers of each service by the service's DNS name.
global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [alerts.yml]
scrape_configs:
  - job_name: etcd-ops
    dns_sd_configs:
      - names: [scheduler, watcher, uploader, garbage-collector, maintainer, restorer, gateway]
        type: A
        port: 9100
        refresh_interval: 10s
