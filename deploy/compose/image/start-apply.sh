#!/bin/sh
# Entry point of the service `apply`. The words of `docker compose run apply --plan` replace the service's command,
# so flags without a command are added to those of the first argument.
flags=$1
shift
case $1 in -*) set -- apply $flags "$@" ;; esac
exec etcd-ops "$@"
