import { flushEvents, type PinAnswer, type PinRequest } from '@etcd-ops/bus';
import {
  createPin,
  EtcdOpsError,
  readRetentionRecords,
  removePin,
  sendWarnings,
  readInventory,
  type Identities,
  type LocalizedText,
  type RestoreTarget,
} from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { checkedPinName } from '@etcd-ops/actions/backup';
import { READ_FLUSH_MS, resolveMoment, type GrowingBackups } from '@etcd-ops/actions/moment';
import { specOf } from '../accept-request.ts';
import { requireOwnRepository } from '../require-own-repository.ts';

interface PinContext {
  context: ServiceContext;
  identities: Identities | undefined;
  signal: AbortSignal;
}

/**
 * Pins a point in time, or releases a pin. The request's `tag` is an idempotency key: if a pin with that tag already exists, the function
 * returns the existing pin.
 * @throws EtcdOpsError USAGE; REPOSITORY_IN_USE; STORE_NOT_FOUND with a list of the existing pins; errors from planning a restore to this
 * point in time.
 */
export async function changePin(request: PinRequest, { context, identities, signal }: PinContext): Promise<PinAnswer> {
  const { cluster, release, name, revision, timeline, until, tag } = request;
  const store = await context.openStore(specOf(context, cluster).store);
  if (release !== undefined) {
    const { id, record } = await removePin(store, { cluster, id: release, signal });
    context.logger.info('pin-released', { cluster, pin: id });
    return { id, ...pinnedPosition(record), warnings: [] };
  }
  if (tag !== undefined) {
    const { pins } = await readRetentionRecords(store, cluster, { signal });
    // A pin's id ends with its tag.
    const existingPin = pins.find(({ record }) => record.id.endsWith(`-${tag}`))?.record;
    if (existingPin !== undefined) return { id: existingPin.id, ...pinnedPosition(existingPin), warnings: [] };
  }
  const nowMs = context.clock.now();
  const reason = reasonOfPin(request, nowMs);
  await requireOwnRepository(context, cluster, signal);
  const timelineField = timeline === undefined ? {} : { timeline };
  const target: RestoreTarget =
    revision === undefined ? { kind: 'latest', ...timelineField } : { kind: 'revision', revision, ...timelineField };
  // `resolveMoment` uploads the backlog through `flush` if the point in time is not in the store yet.
  const source: GrowingBackups = {
    flush: (upTo) => flushEvents(context.bus, cluster, { upTo, timeoutMs: READ_FLUSH_MS, signal }),
    list: async () => ({ store, identities, inventory: await readInventory(store, cluster, { signal }) }),
  };
  const { plan, backups } = await resolveMoment(source, target, { nowMs, signal });
  const { record, warnings } = await createPin(store, {
    cluster,
    name: name && checkedPinName(name),
    reason,
    nowMs,
    // If the request has an idempotency key (`tag`), pass no abort signal. An abort after a timeout would delete the new pin, although a
    // repeated request may already have returned that pin to the client.
    ...(tag === undefined ? { signal } : { tag }),
    target,
    plan,
    inventory: backups.inventory,
    untilMs: until === undefined ? undefined : Date.parse(until),
  });
  context.logger.info('pin-created', { cluster, pin: record.id, revision: record.revision });
  return { id: record.id, ...pinnedPosition(record), ...sendWarnings(warnings) };
}

function pinnedPosition(
  record: { timeline: number; revision: number } | undefined,
): Pick<PinAnswer, 'timeline' | 'revision'> {
  return record === undefined ? {} : { timeline: record.timeline, revision: record.revision };
}

/** Returns the pin's reason, which defaults to its name. Throws USAGE if there is none, or if the expiry time is in the past. */
export function reasonOfPin({ name, reason = name, until }: PinRequest, nowMs: number): string {
  if (reason === undefined) {
    throw usage({
      en: 'A pin needs a reason that says why the backup is protected from deletion',
      zh: '固定需要说明原因',
    });
  }
  if (until !== undefined && Date.parse(until) <= nowMs) {
    throw usage({ en: `The expiry time ${until} is in the past`, zh: `过期时间 ${until} 已经过去` });
  }
  return reason;
}

function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message,
    remedy: {
      en: 'Specify a reason that tells other people why this point in time must be kept. If you set an expiry time, it must be in the future.',
      zh: '请写明固定的原因，便于他人了解。若设置过期时间，该时间必须在未来。',
    },
  });
}
