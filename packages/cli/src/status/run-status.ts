import { basename } from 'node:path';
import { askMembers, describeMembers, judgeHealth, judgeServices, type HealthFacts } from '@etcd-ops/actions/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import {
  natsAccess,
  type NatsOptions,
  type OpsOptions,
  readHostFilesFailures,
  requestOptions,
  stateDirectory,
} from '@etcd-ops/daemon';
import { terminalLanguage, type Language } from '@etcd-ops/texts';
import type { AsOfOptions } from '../options/as-of-option.ts';
import { DEFAULT_BUCKET, type RepositoryOptions } from '../options/repository-options.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { describeProblems } from '../output/render-problems.ts';
import { askServices, reportOf, type ServicesAnswer } from './ask-services.ts';
import { describeCluster, withPinsLeft, type Status } from './cluster-status.ts';
import { renderStatus, type ShownCluster } from './render-status.ts';
import { readRepository, type RepositoryReading } from './repository-status.ts';

export interface StatusOptions extends RepositoryOptions, AsOfOptions, NatsOptions, OpsOptions {
  stateDir?: string;
  verbose?: boolean;
  output: 'table' | 'json';
}

/** The one repository that `status` reads. */
interface NamedRepository extends RepositoryReading {
  cluster: string;
  /** It is the default folder and holds no backup, so it says nothing about a daemon or fleet that has stores of its own. */
  isUnnamed: boolean;
}

/**
 * Asks the daemon of a state directory, or the fleet of a NATS, and reads the repository. Without a daemon, prints what the repository
 * shows before it throws.
 * @throws EtcdOpsError BUS_UNREACHABLE when no daemon runs there, or it does not respond.
 */
export async function runStatus(options: StatusOptions): Promise<void> {
  const stateDir = options.stateDir ?? stateDirectory(options);
  const nats = natsAccess(requestOptions(options));
  const language = options.output === 'json' ? 'en' : terminalLanguage();
  // The services are asked first, so that the repository has every backup that they report.
  const asked = await askServices({ nats, stateDir });
  const answer = asked instanceof EtcdOpsError ? undefined : asked;
  const [repository, members] = await Promise.all([
    readNamedRepository(options, answer?.specs ?? []),
    askMembers(answer?.specs ?? []),
  ]);
  const context = { repository, members, language, isFleet: nats !== undefined, stateDir };
  const clusters = answer === undefined ? [] : await reportedClusters(answer, context);
  const { cluster: name, backups, status: stored } = repository;
  const isStored = (stored.repository?.fulls ?? 0) > 0;
  // A cluster that nobody reports is shown if it has backups. Without any, it is shown only where it is all that could be meant.
  if (isStored ? clusters.every(({ status }) => status.cluster !== name) : answer === undefined && nats === undefined) {
    const problems = describeProblems(judgeHealth({ backups }, { nowMs: Date.now() }), name, language);
    clusters.push({ status: { cluster: name, problems, last: {}, failures: [], ...stored }, facts: { backups } });
  }
  // A question about the past of a bucket is answered without a daemon, which is usually stopped by then.
  const needsDaemon = options.storeAsOf === undefined || !isStored;
  const services = answer?.status.services;
  const status: Status = {
    daemon: { running: answer !== undefined, ...(nats === undefined ? { stateDir } : {}) },
    ...(services === undefined ? {} : { services }),
    problems: describeProblems(needsDaemon ? judgeServices(answer && (services ?? {})) : [], undefined, language),
    clusters: clusters.map((cluster) => cluster.status),
  };
  if (options.output === 'json') emitJson(status);
  else if (answer !== undefined || clusters.length > 0) {
    emitText(
      renderStatus(status.problems, clusters, { nowMs: Date.now(), language, verbose: options.verbose === true }),
    );
  }
  if (asked instanceof EtcdOpsError && needsDaemon) throw asked;
}

/** With only its state directory named, a daemon's own backups are meant, not the empty default folder. */
async function readNamedRepository(options: StatusOptions, specs: readonly ClusterSpec[]): Promise<NamedRepository> {
  const named = await readRepository(options);
  const isUnnamed = (named.status.repository?.fulls ?? 0) === 0 && basename(options.bucket) === DEFAULT_BUCKET;
  const [only, ...others] = specs;
  // A remote store is left alone, because its credentials are in the daemon's environment.
  const isOwn = isUnnamed && named.status.repository !== undefined && others.length === 0;
  if (!isOwn || only?.store.provider !== 'Local') return { ...named, cluster: options.clusterName, isUnnamed };
  const own = await readRepository({ ...options, clusterName: only.name }, only.store);
  return { ...own, cluster: only.name, isUnnamed: false };
}

interface ReportContext {
  repository: NamedRepository;
  members: ReadonlyMap<string, NonNullable<HealthFacts['members']>>;
  language: Language;
  isFleet: boolean;
  stateDir: string;
}

async function reportedClusters(answer: ServicesAnswer, context: ReportContext): Promise<ShownCluster[]> {
  const { repository, language, isFleet, stateDir } = context;
  const { clusters } = answer.status;
  const hostFailures = await readHostFilesFailures(stateDir);
  const nowMs = Date.now();
  return clusters.map((given): ShownCluster => {
    const { cluster: name, deletions } = given;
    const isNamed = name === repository.cluster;
    const isOfHost = isNamed || clusters.length === 1;
    const reported = isOfHost ? { ...given, failures: [...hostFailures, ...(given.failures ?? [])] } : given;
    const { backups, pins } = isNamed && !repository.isUnnamed ? repository : {};
    const members = context.members.get(name);
    const facts = { report: reportOf(reported, answer, pins), members, backups };
    const status = {
      ...describeCluster(reported, nowMs, isNamed && !(isFleet && repository.isUnnamed) ? repository.status : {}),
      ...(deletions === undefined ? {} : { deletions: withPinsLeft(deletions, pins, nowMs) }),
      ...(members === undefined ? {} : { etcd: describeMembers(members) }),
      problems: describeProblems(judgeHealth(facts, { nowMs }), name, language),
    };
    return { status, facts };
  });
}
