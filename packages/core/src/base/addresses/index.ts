// This folder is a separate entry point of the package. The flag parser needs these functions, and importing all of core would slow down
// `--help`.
export { addressOf } from './address-of.ts';
export { withoutIpv4Brackets } from './ipv4-brackets.ts';
export { dialsOwnHost, isLoopback } from './loopback.ts';
