import type { Problem } from '@etcd-ops/http-api';
import { withShownTimes } from '@etcd-ops/texts';
import { LOCAL_ZONE } from '@etcd-ops/texts/parse';
import { BROWSER_LANGUAGE, preferences, TEXTS } from './preferences.ts';

export class ApiProblem extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.title);
    this.problem = problem;
  }
}

export function isCompacted(error: unknown): boolean {
  return error instanceof ApiProblem && error.problem.code === 'ETCD_COMPACTED';
}

/** The root path of the console. It is derived from this script's URL in `assets/`, because a proxy may serve the console at any path. */
export const ROOT_PATH = new URL(import.meta.url).pathname.replace(/assets\/[^/]*$/, '');

type Query = Readonly<Record<string, string | number | undefined>>;

/**
 * Sends a request to the HTTP API. Without a body, it is a GET, unless `method` names another method than POST.
 * @throws ApiProblem for an error response, or TypeError if the server does not respond.
 */
export async function ask<Answer>(path: string, query: Query = {}, body?: object, method = 'POST'): Promise<Answer> {
  return (await (await send(path, query, body, method)).json()) as Answer;
}

/** Sends a request whose response has one line of JSON for each step of the work, and yields the lines as they arrive. */
export async function* askLines<Line>(path: string, body: object): AsyncGenerator<Line, void, undefined> {
  const reader = (await send(path, {}, body, 'POST')).body!.pipeThrough(new TextDecoderStream()).getReader();
  let unfinishedLine = '';
  for (;;) {
    const { done, value = '' } = await reader.read();
    const lines = (unfinishedLine + value).split('\n');
    unfinishedLine = lines.pop()!;
    for (const line of lines) yield JSON.parse(line) as Line;
    if (done) return;
  }
}

async function send(path: string, query: Query, body: object | undefined, method: string): Promise<Response> {
  const parameters = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, String(value)]],
  );
  const { language } = preferences();
  // Set Accept-Language only if the user chose a language other than the browser's. Setting the header prevents the browser from reusing
  // preloaded responses.
  const headers: HeadersInit = language === BROWSER_LANGUAGE ? {} : { 'accept-language': language };
  const response = await fetch(`${ROOT_PATH}api/v1/${path}?${new URLSearchParams(parameters).toString()}`, {
    // Without a body, the default method POST is not set, so the request is a GET.
    ...(body === undefined
      ? { headers, ...(method === 'POST' ? {} : { method }) }
      : { method, body: JSON.stringify(body), headers: { ...headers, 'content-type': 'application/json' } }),
  });
  if (!response.ok) throw await failureOf(response);
  return response;
}

/** Converts a failed response to an error. The body may be the error page of a proxy instead of our JSON. */
export async function failureOf(response: Response): Promise<Error> {
  const problem = (await response.json().catch(() => undefined)) as Partial<Problem> | null | undefined;
  if (typeof problem?.code === 'string' && typeof problem.remedy === 'string') {
    // Show the times in the browser's time zone, in which the user also types them. The server does not know that zone.
    for (const part of ['title', 'detail', 'remedy'] as const) {
      problem[part] &&= withShownTimes(problem[part], LOCAL_ZONE);
    }
    return new ApiProblem(problem as Problem);
  }
  const { status } = response;
  // A proxy's 5xx page means that our server is unreachable, which `fetch` itself reports as a TypeError.
  if (status >= 500) return new TypeError(`HTTP ${status}`);
  const { refusedByProxy } = TEXTS[preferences().language];
  return new ApiProblem({ type: 'about:blank', status, code: `HTTP ${status}`, ...refusedByProxy(status) });
}

export function clusterPath(cluster: string, subpath: string): string {
  return `clusters/${encodeURIComponent(cluster)}/${subpath}`;
}

export function momentPath(cluster: string, moment: string, subpath = ''): string {
  return clusterPath(cluster, `moments/${moment}${subpath}`);
}
