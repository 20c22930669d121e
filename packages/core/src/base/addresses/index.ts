// The parser of flags needs this without the rest of the core, which help does not load.
export { withoutIpv4Brackets } from './ipv4-brackets.ts';
export { dialsOwnHost, isLoopback } from './loopback.ts';
