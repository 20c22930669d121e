import { causeKey, alertKey, pendingMs, OUTAGE_IDS } from './causes.ts';
import { problemScope } from './impact.ts';
import type { Finding } from './observation.ts';

/** The time window within which the durations of a recurring problem are added up. */
const WINDOW_MS = 600_000;
/**
 * A recurring problem is treated as flapping only if its occurrences add up to at least this time. The leader elections of a rolling
 * restart add up to less, and so do two restarts of a single-member cluster.
 */
const TOTAL_MS_MIN = 60_000;
const EPISODES_MIN = 3;
/**
 * The most that one health check adds to a problem's total duration. A check normally adds the time since the previous check, but that
 * would be too much if the process was suspended in between.
 */
const SAMPLE_MS_MAX = 30_000;
/** A flapping problem is resolved when it has been absent for this long, as with `keep_firing_for` in Prometheus. */
const KEEP_FIRING_MS = 120_000;

/** One occurrence of a problem. */
interface Episode {
  fromMs: number;
  toMs: number;
  /** The current alert key. A failing etcd goes through several kinds of outage, and each kind has its own key. */
  key: string;
}

/** Detects flapping: problems that keep returning, although no single occurrence lasts long enough for an alert. */
export class FlapDetector {
  readonly #episodesBySeries = new Map<string, Episode[]>();
  #lastNotedMs: number | undefined;

  /** @param findings The problems that one observation has found, with one entry for each cause. */
  note(findings: readonly Finding[], nowMs: number): void {
    const previousMs = this.#lastNotedMs ?? nowMs;
    this.#lastNotedMs = nowMs;
    for (const finding of findings) {
      const [name, key] = [seriesName(finding), alertKey(finding)];
      const episodes = this.#episodesBySeries.get(name) ?? [];
      const last = episodes.at(-1);
      // Extend the last episode if the previous observation had the same problem. Otherwise a new episode begins.
      if (last?.toMs === previousMs && last.key === key) last.toMs = nowMs;
      else episodes.push({ fromMs: Math.max(previousMs, nowMs - SAMPLE_MS_MAX), toMs: nowMs, key });
      this.#episodesBySeries.set(name, episodes);
    }
    for (const [name, episodes] of this.#episodesBySeries) {
      const recent = episodes.filter(({ toMs }) => nowMs - toMs < WINDOW_MS);
      if (recent.length === 0) this.#episodesBySeries.delete(name);
      else this.#episodesBySeries.set(name, recent);
    }
  }

  /**
   * Returns when a problem began to flap, which means to come and go repeatedly. An alert normally fires after its problem has lasted for a
   * set time. A problem counts as flapping once its occurrences add up to twice that time.
   * @param firing The keys of the firing alerts. One alert covers all kinds of problem that are counted together.
   */
  flappingSinceMs(finding: Finding, firing: ReadonlySet<string>): number | undefined {
    const episodes = this.#episodesBySeries.get(seriesName(finding)) ?? [];
    if (episodes.length < EPISODES_MIN) return undefined;
    // Another kind of problem in this series already has a firing alert.
    if (episodes.some(({ key }) => key !== episodes.at(-1)!.key && firing.has(key))) return undefined;
    const totalMs = episodes.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    return totalMs >= Math.max(TOTAL_MS_MIN, 2 * pendingMs(finding.problem)) ? episodes[0]!.fromMs : undefined;
  }

  /** Returns the keys of the alerts that keep firing while their problem is absent, because it has returned often and recently. */
  flappingKeys(): Set<string> {
    const flapping = [...this.#episodesBySeries.values()].filter((episodes) => {
      // Adjacent episodes are one occurrence whose alert key has changed, so they count once.
      const separate = episodes.filter(({ fromMs }, index) => fromMs !== episodes[index - 1]?.toMs);
      return separate.length >= EPISODES_MIN && this.#lastNotedMs! - episodes.at(-1)!.toMs < KEEP_FIRING_MS;
    });
    return new Set(flapping.flat().map(({ key }) => key));
  }

  /**
   * Forgets the past occurrences of problems whose alerts are resolved. Otherwise the next short outage, such as a leader election, would
   * fire a new alert.
   */
  forget(keys: ReadonlySet<string>): void {
    for (const [name, episodes] of this.#episodesBySeries) {
      if (episodes.some(({ key }) => keys.has(key))) this.#episodesBySeries.delete(name);
    }
  }
}

/** Returns the key under which flapping is counted. Each member has its own key, so that a rolling restart is not flapping. */
function seriesName(finding: Finding): string {
  const { cluster, problem } = finding;
  if (OUTAGE_IDS.includes(problem.id)) return causeKey(cluster, 'outage');
  return JSON.stringify([alertKey(finding), problemScope(problem)]);
}
