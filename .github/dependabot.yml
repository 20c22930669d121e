version: 2
# One pull request updates an image in all files that name it.
multi-ecosystem-groups:
  images:
    schedule: { interval: monthly }
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # A release that turns out to be broken or hijacked is usually withdrawn within days.
    cooldown: { default-days: 7 }
    groups:
      libraries:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        patterns: ['*']
  - package-ecosystem: docker
    directories: [/deploy, /deploy/kubernetes, /deploy/examples/statefulset]
    multi-ecosystem-group: images
    patterns: ['*']
    ignore:
      # This image is our own, and a release sets its version.
      - dependency-name: etcd-ops
      # The launcher fetches the same release lines of etcd and Node.
      - dependency-name: coreos/etcd
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
      - dependency-name: node
        update-types: ['version-update:semver-major']
  - package-ecosystem: docker-compose
    directories: [/deploy, /deploy/compose]
    multi-ecosystem-group: images
    patterns: ['*']
    ignore:
      - dependency-name: etcd-ops
      - dependency-name: coreos/etcd
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
