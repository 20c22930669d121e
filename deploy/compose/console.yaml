# This file configures the console's address and sign-in (docs/operations/console.md). The user accounts are stored in NATS.
listen: 0.0.0.0:8080
url: http://localhost:8080
