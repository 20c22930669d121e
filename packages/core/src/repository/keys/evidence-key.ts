import { decodeClusterName, encodeClusterName } from './cluster-name.ts';
import { digits, REVISION_DIGITS, TIME_DIGITS, TIMELINE_DIGITS } from './key-digits.ts';
import { PROOF_KINDS, PROOF_VERDICTS, type ProofKind, type ProofVerdict } from '../proofs/proof-record.ts';

/** The fields in the object key of a proof for a chain. */
export interface ProofKeyFacts {
  cluster: string;
  timeline: number;
  /** The revision and the time of the verified full snapshot, which together identify it. */
  revision: number;
  createdAtMs: number;
  provedAtMs: number;
  proof: ProofKind;
  /** The verdict is part of the name, so that a listing alone shows a failure. */
  verdict: ProofVerdict;
}

/** The fields in the object key of a `witness` record. */
export interface WitnessKeyFacts {
  cluster: string;
  timeline: number;
  revision: number;
  askedAtMs: number;
  /** Lower-case hex. */
  memberId: string;
}

export type ParsedEvidenceKey = ({ kind: 'proof' } & ProofKeyFacts) | ({ kind: 'witness' } & WitnessKeyFacts);

/** Returns `<cluster>/proof/`, the folder with all of a cluster's verification results. */
export function proofPrefix(cluster: string): string {
  return `${encodeClusterName(cluster)}/proof/`;
}

/** Returns `<cluster>/witness/`, the folder with the witnesses. */
export function witnessPrefix(cluster: string): string {
  return `${encodeClusterName(cluster)}/witness/`;
}

/** Returns `<cluster>/proof/t<timeline>-<revision>-<ms of the snapshot>-<ms of the verification>-<edge|chain>-<ok|failed|open>.json`. */
export function proofKey(facts: ProofKeyFacts): string {
  const name = [
    positionSegment(facts),
    digits(facts.createdAtMs, TIME_DIGITS),
    digits(facts.provedAtMs, TIME_DIGITS),
    facts.proof,
    facts.verdict,
  ].join('-');
  return `${proofPrefix(facts.cluster)}${name}.json`;
}

/** Returns `<cluster>/witness/t<timeline>-<revision>-<ms when asked>-<member id>.json`. */
export function witnessKey(facts: WitnessKeyFacts): string {
  return `${witnessPrefix(facts.cluster)}${positionSegment(facts)}-${digits(facts.askedAtMs, TIME_DIGITS)}-${facts.memberId}.json`;
}

// These two patterns match what `proofKey` and `witnessKey` return.
const PROOF = new RegExp(
  String.raw`^([^/]+)/proof/t(\d{8})-(\d{20})-(\d{13})-(\d{13})-(${PROOF_KINDS.join('|')})-(${PROOF_VERDICTS.join('|')})\.json$`,
);
const WITNESS = /^([^/]+)\/witness\/t(\d{8})-(\d{20})-(\d{13})-(0|[1-9a-f][0-9a-f]{0,15})\.json$/;

/** Parses the key of a proof or of a witness. Returns undefined for every other key. */
export function parseEvidenceKey(key: string): ParsedEvidenceKey | undefined {
  const parsed = parseProofKey(key) ?? parseWitnessKey(key);
  if (parsed === undefined || parsed.timeline === 0 || parsed.revision === 0) return undefined;
  if (parsed.revision > Number.MAX_SAFE_INTEGER) return undefined;
  // Accept only a key that would be written in exactly this form.
  return (parsed.kind === 'proof' ? proofKey(parsed) : witnessKey(parsed)) === key ? parsed : undefined;
}

function parseProofKey(key: string): ParsedEvidenceKey | undefined {
  const [, name, timeline, revision, createdAtMs, provedAtMs, proof, verdict] = PROOF.exec(key) ?? [];
  const cluster = decodeClusterName(name ?? '');
  if (cluster === undefined) return undefined;
  return {
    kind: 'proof',
    cluster,
    timeline: Number(timeline),
    revision: Number(revision),
    createdAtMs: Number(createdAtMs),
    provedAtMs: Number(provedAtMs),
    proof: proof as ProofKind,
    verdict: verdict as ProofVerdict,
  };
}

function parseWitnessKey(key: string): ParsedEvidenceKey | undefined {
  const [, name, timeline, revision, askedAtMs, memberId] = WITNESS.exec(key) ?? [];
  const cluster = decodeClusterName(name ?? '');
  if (cluster === undefined || memberId === undefined) return undefined;
  return {
    kind: 'witness',
    cluster,
    timeline: Number(timeline),
    revision: Number(revision),
    askedAtMs: Number(askedAtMs),
    memberId,
  };
}

function positionSegment({ timeline, revision }: { timeline: number; revision: number }): string {
  return `t${digits(timeline, TIMELINE_DIGITS)}-${digits(revision, REVISION_DIGITS)}`;
}

/** A verification result, described only by its entry in the store's listing. Its content has not been read. */
export interface ProofEntry extends ProofKeyFacts {
  key: string;
}

export interface WitnessEntry extends WitnessKeyFacts {
  key: string;
}
