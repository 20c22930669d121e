import { expect, onTestFinished, test, vi } from 'vitest';
import { renderEvent } from './notified-events.ts';

test.for(['en', 'zh'] as const)(
  "a notification in %s has the deployment's command on a line of its own",
  (language) => {
    vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', 'docker compose run --rm cli');
    onTestFinished(() => void vi.unstubAllEnvs());
    const problem = { id: 'service-missing', facts: { service: 'watcher' } } as const;
    const event = renderEvent(
      { id: 'a', what: 'failure', at: '2026-01-01T00:00:00Z', text: { en: '', zh: '' }, problem },
      { language },
    );
    expect(event.text.split('\n')).toContain('docker compose up --wait --no-deps watcher');
    // Programs read these words.
    expect(event.problem?.command).toEqual(['etcd-ops', 'service', 'watcher']);
  },
);
