import type { S3Bucket } from '../../../fixture/index.ts';

/** Makes a bucket refuse all uploads while `isOn` is set. */
export class Refusal {
  isOn = false;

  constructor({ server }: S3Bucket) {
    const effect = { kind: 'refuse', status: 403, code: 'AccessDenied' } as const;
    server.faults.add({ matches: ({ method }) => this.isOn && method === 'PUT', times: Infinity, effect });
  }
}

/** The start and the end of that fault. */
export const REFUSED_UPLOADS = {
  strike: ({ refusal }: { refusal: Refusal }) => Promise.resolve((refusal.isOn = true)),
  repair: ({ refusal }: { refusal: Refusal }) => Promise.resolve((refusal.isOn = false)),
};
