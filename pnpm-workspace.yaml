packages:
  - packages/*
  - services/*
  - tools/docs
  - test
  - test/kit
  - bench

# One version of each library for the whole house.
catalogMode: strict
catalog:
  '@apidevtools/swagger-parser': 13.1.1
  '@aws-sdk/client-s3': 3.1204.0
  '@aws-sdk/credential-provider-web-identity': 3.973.8
  '@azure/core-rest-pipeline': 1.26.0
  '@azure/identity': 4.14.1
  # With 12.35.0, a compliance lock is read back as a governance lock in the locks contract.
  '@azure/storage-blob': 12.34.0
  '@clack/prompts': 1.9.1
  '@exodus/bytes': 1.16.0
  '@fastify/cookie': 11.1.6
  '@fastify/helmet': 13.2.1
  '@fastify/rate-limit': 11.3.1
  '@fastify/static': 11.0.1
  '@fastify/swagger': 9.10.0
  '@google-cloud/storage': 9.1.0
  '@grpc/grpc-js': 1.14.7
  # The two need the same version, and 1.7.0 is the newest that both have.
  '@headless-tree/core': 1.7.0
  '@headless-tree/react': 1.7.0
  '@kubernetes/client-node': 2.0.3
  '@noble/ciphers': 2.5.0
  '@peculiar/asn1-schema': 3.3.1
  '@peculiar/asn1-x509': 3.3.1
  '@prometheus-io/client': 0.16.1
  '@scure/base': 2.5.1
  '@smithy/core': 3.45.0
  '@tanstack/react-query': 5.109.2
  '@tanstack/react-virtual': 3.15.8
  '@types/node': 24.19.5
  '@types/react': 19.3.5
  '@types/react-dom': 19.3.0
  '@types/yauzl': 3.4.0
  '@vitest/coverage-v8': 5.1.2
  age-encryption: 0.3.1
  ajv: 8.21.0
  ali-oss: 6.23.0
  axe-core: 4.14.2
  bcryptjs: 3.0.3
  cborg: 7.0.1
  cron-parser: 5.12.2
  csv-parse: 7.0.3
  diff: 10.0.1
  etcd3: 1.1.2
  fast-check: 4.11.1
  fastify-type-provider-zod: 7.0.0
  fastify: 5.12.13
  get-east-asian-width: 1.7.0
  google-auth-library: 11.4.2
  knip: 6.63.0
  kubernetes-models: 5.1.0
  leven: 4.1.0
  markdown-to-jsx: 9.12.2
  nats: 2.29.3
  node-cron: 4.7.0
  oidc-provider: 9.18.0
  openid-client: 6.9.1
  oxfmt: 0.78.0
  oxlint-tsgolint: 7.0.2007
  oxlint: 1.94.0
  pino: 10.4.0
  playwright-core: 1.66.1
  # The version that etcd3 uses, so that the bundle has one copy.
  protobufjs: 7.6.6
  react-dom: 19.3.1
  react: 19.3.1
  rolldown: 1.6.0
  tar-stream: 3.3.0
  turbo: 2.11.20
  typescript: 7.1.2
  vite: 8.4.6
  vitest: 5.1.2
  yaml: 2.9.1
  yauzl: 3.4.0
  zod: 4.7.4
  '@codemirror/commands': 6.11.2
  '@codemirror/state': 6.7.6
  '@codemirror/view': 6.45.0

# The repository brings its own pnpm along (tools/launch/bootstrap.sh): never fetch another one.
pmOnFail: ignore
# protobufjs (through etcd3) only prints a notice in its install script.
allowBuilds:
  protobufjs: false
# 30 MB that every first run would fetch, for what etcd-ops never does: sign-in in a browser, and lists in the format of Arrow.
overrides:
  '@azure/identity>@azure/msal-browser': '-'
  '@azure/storage-blob>apache-arrow': '-'
  # Native code for another runtime than Node.
  'tar-stream>bare-fs': '-'
patchedDependencies:
  # It announces an IP address as the name of a TLS server. RFC 6066 forbids that, and Node 26 throws (DEP0123).
  # Closing a channel leaves a pending connection open, which keeps a command from exiting while a member does not respond.
  '@grpc/grpc-js@1.14.7': patches/@grpc__grpc-js@1.14.7.patch
  # An attempt to connect that took too long goes on, and becomes a second connection of the client (nats-io/nats.js, issue 64).
  # Its timeouts count the delay of a process that lacks CPU (see `ResponseTimer` in core).
  # If a server closes the connection after its greeting, the attempt to connect still waits for its timeout.
  nats@2.29.3: patches/nats@2.29.3.patch
