// This is a separate entry point, because the flag parser needs it and `--help` must not load the rest of core.
export { withoutIpv4Brackets } from './ipv4-brackets.ts';
export { dialsOwnHost, isLoopback } from './loopback.ts';
