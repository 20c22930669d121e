import type { Truth } from './truth.ts';

interface Fact {
  value: 'yes' | 'no' | 'unknown';
}

export interface Advice {
  problem: string;
  members: string[];
  message: string;
  manual?: { id: string; text: string };
  command?: string[];
  choices?: { stop: string[]; command: string[] }[];
}

/** What the drill reads of `members -o json`. */
export interface Verdict {
  verdict: Record<'quorum' | 'leader' | 'equal' | 'room' | 'writable', Fact>;
  members: { name: string; peerUrls: string[]; state: string; isHealthy: boolean; sound: Fact }[];
  sides?: { members: string[]; writes?: { keys: string[] } }[];
  advice: Advice[];
}

/** Returns the statements of a verdict that contradict the real state. `unknown` contradicts nothing. */
export function contradictions({ verdict, members }: Verdict, truth: Truth): string[] {
  const { hasQuorum, alarms } = truth;
  const found: string[] = [];
  const check = (name: string, { value }: Fact, is: boolean | undefined): void => {
    if (is !== undefined && value === (is ? 'no' : 'yes')) found.push(`${name} is called "${value}"`);
  };
  const sound = truth.members.map(({ isSound }) => isSound);
  check('quorum', verdict.quorum, hasQuorum);
  check('leader', verdict.leader, hasQuorum);
  check('writable', verdict.writable, hasQuorum && alarms.length === 0);
  check('room', verdict.room, alarms.includes('NOSPACE') ? false : undefined);
  if (sound.includes(true) && sound.includes(false)) check('equal', verdict.equal, false);
  if (!sound.includes(false)) check('equal', verdict.equal, true);
  for (const { peerUrls, state, isHealthy, sound: isSound } of members) {
    const member = truth.members.find(({ host }) => peerUrls.includes(host.peerUrl));
    if (member === undefined) continue;
    const { name } = member.host;
    const works = hasQuorum && member.isConnected;
    // Without a quorum, `isHealthy` means that it answers.
    const isOut = !member.isConnected && (hasQuorum || !member.host.isAwake);
    if ((!works && state === 'healthy') || (isOut && isHealthy)) found.push(`${name} is called healthy`);
    if (works && ['lost', 'cut-off', 'waiting'].includes(state)) found.push(`${name} works, and is called ${state}`);
    check(`the data of ${name}: sound`, isSound, member.isSound);
  }
  return found;
}
