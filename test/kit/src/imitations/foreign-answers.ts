import { element, emptyAnswer, xmlAnswer, type StorageAnswer } from './storage-answer.ts';

/** Responses that come from something other than the store, such as a sign-in page, by name. All have status 200. */
export const FOREIGN_ANSWERS: Readonly<Record<string, StorageAnswer>> = {
  'a sign-in page': page({}),
  // Web servers send both headers for a file, as stores do for an object.
  'a sign-in page with an ETag': page({ etag: '"5f3c-1a"', 'last-modified': 'Tue, 01 Dec 2026 08:00:00 GMT' }),
  'an empty answer': emptyAnswer(200),
  // A server without a configured domain treats a request with the bucket in the host name as a request for all buckets.
  'the list of all buckets': xmlAnswer('ListAllMyBucketsResult', [
    '<Owner><ID>1</ID></Owner>',
    `<Buckets><Bucket>${element('Name', 'backups')}</Bucket></Buckets>`,
  ]),
  JSON: { status: 200, headers: { 'content-type': 'application/json' }, body: Buffer.from('{"status":"ok"}') },
};

function page(headers: Record<string, string>): StorageAnswer {
  const body = Buffer.from('<!DOCTYPE html>\n<html><head><title>Sign in</title></head><body></body></html>\n');
  return { status: 200, headers: { 'content-type': 'text/html; charset=utf-8', ...headers }, body };
}
