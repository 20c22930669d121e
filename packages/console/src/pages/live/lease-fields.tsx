import type { LeaseAction } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { Failure } from '../parts/failure.tsx';
import { Warning } from './edit-pane.tsx';
import { Field } from './field.tsx';
import { useLiveTexts } from './live-texts.ts';
import { useActing } from './use-acting.ts';
import { livePath } from './use-live.ts';

const LEASE_ID_OR_EMPTY = /^[0-9a-f]{0,16}$/;
const TTL_OR_EMPTY = /^(?:[1-9]\d{0,8})?$/;

/** The lease of a new key, which is either an existing lease or a new one with a TTL. */
interface NewLease {
  id: string;
  setId: (id: string) => void;
  seconds: string;
  setSeconds: (seconds: string) => void;
  /** Whether both fields are valid or empty. */
  isRight: boolean;
  isBusy: boolean;
  error: Error | undefined;
  /** Grants the new lease if needed. Returns the lease ID, an empty string for no lease, or undefined after a failure. */
  settle: () => Promise<string | undefined>;
}

export function useNewLease(cluster: string): NewLease {
  const [id, setId] = useState('');
  const [seconds, setSeconds] = useState('');
  const { error, isBusy, run } = useActing();
  const settle = async (): Promise<string | undefined> => {
    if (id !== '' || seconds === '') return id;
    const grant: LeaseAction = { action: 'grant', ttl: Number(seconds) };
    const granted = await run(async () => await ask<{ id: string }>(livePath(cluster, '/leases'), {}, grant));
    // If the key cannot be created, the next attempt uses the same lease.
    if (granted !== undefined) setId(granted.id);
    return granted?.id;
  };
  const isRight = LEASE_ID_OR_EMPTY.test(id) && TTL_OR_EMPTY.test(seconds);
  return { id, setId, seconds, setSeconds, isRight, isBusy, error, settle };
}

export function LeaseFields({ lease }: { lease: NewLease }): ReactNode {
  const texts = useLiveTexts();
  const { id, seconds, error } = lease;
  const isIdValid = LEASE_ID_OR_EMPTY.test(id);
  return (
    <>
      <Field
        label={texts.leaseOfKey}
        value={id}
        hint={texts.leaseHint}
        isWrong={!isIdValid}
        onChange={(typed) => lease.setId(typed.trim().toLowerCase())}
      />
      {!isIdValid && <Warning text={texts.notLease} />}
      {id === '' && (
        <Field
          label={texts.lifetime}
          value={seconds}
          hint={texts.lifetimeHint}
          isWrong={!TTL_OR_EMPTY.test(seconds)}
          onChange={(typed) => lease.setSeconds(typed.trim())}
        />
      )}
      {error !== undefined && <Failure error={error} />}
    </>
  );
}
