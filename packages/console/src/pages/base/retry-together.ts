import type { QueryClient } from '@tanstack/react-query';

/**
 * Tracks the queries that failed to reach the server. When one of them succeeds again, the others are refetched. Most queries run only
 * once, so a page would otherwise stay incomplete after an outage.
 */
export function retryTogether(queries: QueryClient, isServerResponse: (error: unknown) => boolean): void {
  const unanswered = new Set<string>();
  queries.getQueryCache().subscribe((event) => {
    const { queryHash } = event.query;
    if (event.type === 'removed') unanswered.delete(queryHash);
    if (event.type !== 'updated') return;
    if (event.action.type === 'error' && !isServerResponse(event.action.error)) unanswered.add(queryHash);
    if (event.action.type !== 'success' || !unanswered.delete(queryHash)) return;
    const others = new Set(unanswered);
    unanswered.clear();
    void queries.invalidateQueries({ predicate: (query) => others.has(query.queryHash) }, { cancelRefetch: false });
  });
}
