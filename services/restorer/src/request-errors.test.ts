import { failureOf } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { errorOfFailure, REQUEST_SURFACE } from './request-errors.ts';

const answered = (error: EtcdOpsError): string => errorOfFailure(failureOf(error)).textsOn(REQUEST_SURFACE).remedy;

test('the options of a recorded remedy become fields of the request, where it has them', () => {
  const error = new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: 'No',
    remedy: (say) => `Give ${say.option('timeline', 2)} or ${say.option('bucket')} for the key --revision.`,
  });
  expect(answered(error)).toBe('Give "timeline":2 or --bucket for the key --revision.');
});

test('the general remedy of a code names fields, too', () => {
  expect(answered(new EtcdOpsError('NEWEST_NOT_RESTORABLE', { message: 'No' }))).toContain(
    '"revision" or "allowOlder".',
  );
});
