name: Something went wrong
description: A command failed, or its result was wrong. You may write in English or Chinese.
body:
  - type: markdown
    attributes:
      value: Report a vulnerability privately, as SECURITY.md describes. Before you paste output, remove the names and addresses that must not be public.
  - type: textarea
    id: happened
    attributes:
      label: What did you run, what happened, and what did you expect?
      description: Paste the command with all its output.
    validations: { required: true }
  - type: textarea
    id: status
    attributes:
      label: The output of `etcd-ops status --verbose`
      description: If that command fails, its error helps, too.
      render: text
    validations: { required: true }
  - type: textarea
    id: version
    attributes:
      label: The output of `etcd-ops version` and `etcd --version`
      render: text
    validations: { required: true }
  - type: input
    id: setting
    attributes:
      label: How is etcd-ops installed, and where are the backups stored?
      placeholder: The Helm chart, with S3
