#!/bin/sh
# This is the entry point of the service `apply`. In `docker compose run apply --plan`, the arguments replace the service's command. So if
# the arguments begin with a flag, this script runs `apply` with its default flags ($1) followed by those arguments.
flags=$1
shift
case $1 in -*) set -- apply $flags "$@" ;; esac
exec etcd-ops "$@"
