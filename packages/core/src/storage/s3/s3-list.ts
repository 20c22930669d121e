import type { ListObjectsV2Command, ListObjectsV2CommandOutput } from '@aws-sdk/client-s3';
import { EtcdOpsError } from '../../base/errors.ts';
import { parseListPage, wholeSeconds, type ListPage } from '../common/list-page.ts';
import { readWhole, type WireResponse } from './s3-defined-answers.ts';

/** An empty listing. etcd-ops parses the real response with its own faster parser, and gives this placeholder to the SDK. */
const EMPTY = Buffer.from('<?xml version="1.0" encoding="UTF-8"?><ListBucketResult></ListBucketResult>');

/**
 * Parses the response to a command with our own parser, which takes a fifth of the SDK's time. `page` is set when the command has finished.
 * If the response was not a listing, `page` is absent, and the SDK has parsed the response itself.
 */
export function readListHere(command: ListObjectsV2Command): { page?: ListPage | undefined } {
  const read: { page?: ListPage | undefined } = {};
  command.middlewareStack.add(
    (next) => async (args) => {
      const result = await next(args);
      const response = result.response as WireResponse;
      // The command may be sent again, so forget the page of an earlier attempt.
      delete read.page;
      if (response.statusCode !== 200) return result;
      read.page = pageOf(await readWhole(response));
      if (read.page !== undefined) response.body = EMPTY;
      return result;
    },
    // Run closest to the network, so that the response is seen here before the SDK parses it.
    { step: 'deserialize', name: 'readListHere', priority: 'low' },
  );
  return read;
}

function pageOf(body: Buffer): ListPage | undefined {
  try {
    return parseListPage(body, 'xml');
  } catch {
    return undefined;
  }
}

/** Converts a page that the SDK has parsed. */
export function sdkListPage(
  page: ListObjectsV2CommandOutput,
  { prefix, store }: { prefix: string; store: string },
): ListPage {
  const objects = (page.Contents ?? []).map(({ Key, Size, LastModified }) => ({
    key: Key ?? '',
    bytes: Size ?? 0,
    modifiedAtMs: wholeSeconds(LastModified?.getTime() ?? 0),
  }));
  if (page.IsTruncated !== true) return { objects };
  if (page.NextContinuationToken !== undefined) return { objects, next: page.NextContinuationToken };
  // Fail here, because treating a truncated listing as complete would lead to wrong restore plans and wrong garbage collection.
  throw new EtcdOpsError('STORE_REFUSED', {
    message: `Listing ${prefix}: ${store} says that the list is truncated, but gives no continuation token`,
    remedy: { en: 'The store must support ListObjectsV2.', zh: '存储必须支持 ListObjectsV2。' },
  });
}
