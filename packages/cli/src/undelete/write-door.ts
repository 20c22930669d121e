import { withoutTerminating, type RemoteContext, type UndeleteResult } from '@etcd-ops/actions';
import type { MomentDescription } from '@etcd-ops/bus';
import { terminalLanguage, type Language } from '@etcd-ops/texts';
import { factsOf } from '../moments/remote-reads.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { onProgress, restorerDoor } from './door-steps.ts';

/** One call of `undelete` or `rollback`. */
export interface Run<Options, Request> {
  options: Options;
  request: Request;
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

/** Where a request is planned and written: in this process, at an API server, or by restorers. */
export interface Door<Request, Result> {
  /** Where keys are written, for the question. */
  target: string;
  /** `apply` takes the plan's request, with what the user has confirmed since. */
  plan: () => Promise<{ result: Result; apply: (request: Request) => Promise<Result> }>;
}

interface Style {
  language: Language;
  showAll: boolean;
  nowMs: number;
}

/** What differs between the commands. */
interface Steps<Request, Result> {
  renderPlan: (result: Result, style: Style) => Promise<string>;
  hasWork: (result: Result) => boolean;
  /** Asks the user, and returns the request with the answers. */
  confirmed: (result: Result) => Promise<Request>;
  completed?: (result: Result) => Result;
  renderOutcome: (result: Result, style: Style) => Promise<string>;
  shortfallOf: (result: Result) => Error | undefined;
}

/** Shows the plan, asks for confirmation, writes, and reports. Throws if something is not as it was asked for. */
export async function planAndWrite<Request, Result extends Pick<UndeleteResult, 'terminating'>>(
  door: Door<Request, Result>,
  { options, signal }: Run<{ plan: boolean; wait: number; showAll: boolean; output: string }, Request>,
  steps: Steps<Request, Result>,
): Promise<void> {
  const planned = await withoutTerminating(door.plan, { waitMs: options.plan ? 0 : options.wait, signal, onProgress });
  let { result } = planned;
  const style = { language: terminalLanguage(), showAll: options.showAll, nowMs: Date.now() };
  if (options.output === 'table') emitText(await steps.renderPlan(result, style));
  if (!options.plan && (steps.hasWork(result) || result.terminating !== undefined)) {
    result = await planned.apply(await steps.confirmed(result));
    result = steps.completed?.(result) ?? result;
    if (options.output === 'table') emitText(await steps.renderOutcome(result, style));
  }
  if (options.output === 'json') emitJson(result);
  const shortfall = options.plan ? undefined : steps.shortfallOf(result);
  if (shortfall !== undefined) throw shortfall;
}

/** Has the restorers of --nats plan and write. */
export async function natsDoor<Request, Result>(
  { options, request, opened, signal }: Run<Parameters<typeof restorerDoor>[0], Request>,
  send: (
    request: Request,
    context: RemoteContext,
  ) => Promise<{ moment: MomentDescription; result: Result; confirmation: string }>,
): Promise<Door<Request, Result>> {
  const ask = await restorerDoor(options, send, { opened, signal, onProgress });
  return {
    target: options.clusterName,
    plan: async () => {
      const { moment, result, confirmation } = await ask(request);
      factsOf(moment);
      return { result, apply: async (allowed) => (await ask(allowed, confirmation)).result };
    },
  };
}
