import { crc32 } from '../../base/crc32.ts';
import type { S3Client } from '@aws-sdk/client-s3';
import { readS3Failure } from './s3-errors.ts';

/** The smallest body that is sent unsigned. For a smaller body, the SHA-256 for the signature costs less than the rest of the request. */
const UNSIGNED_BYTES_MIN = 1024 * 1024;
/** The statuses with which a server rejects an unsigned payload, because of an unknown header or a policy that requires signed payloads. */
const UNSIGNED_REFUSED_STATUSES = [400, 403, 501];

/** The fields of the SDK's command inputs and outputs that this file uses. */
interface Fields {
  Body?: unknown;
  ChecksumCRC32?: string;
  UploadId?: string;
}

type Send<Result> = (input: object, options?: { unsigned: boolean }) => Promise<Result>;

/**
 * Excludes the parts of multipart uploads from the request signature. On CPUs without SHA instructions, their SHA-256 takes most of an
 * upload's time. TLS protects the data in transit, and the server's own CRC-32 confirms that it arrived unchanged ("Checking object
 * integrity" in the Amazon S3 User Guide). `announced` means that the client announces checksums to S3 anyway (`--store-checksums crc32`).
 */
export function leaveLargeBodiesUnsigned(client: S3Client, { announced }: { announced: boolean }): void {
  const uploads = new ChecksummedUploads(announced);
  // The first middleware decides whether a request is unsigned, and the second sets the header. They share the request's `context`.
  const unsignedRequests = new WeakSet<object>();
  client.middlewareStack.add(
    (next, context) => async (args) =>
      await uploads.run(context.commandName ?? '', args.input, async (input, { unsigned } = { unsigned: false }) => {
        if (unsigned) unsignedRequests.add(context);
        else unsignedRequests.delete(context);
        return await next({ ...args, input });
      }),
    { step: 'initialize', name: 'leaveLargeBodiesUnsigned', priority: 'high' },
  );
  // If this header is set, the signer uses it as the hash of the payload.
  client.middlewareStack.add(
    (next, context) => async (args) => {
      const { headers } = args.request as { headers: Record<string, string> };
      if (unsignedRequests.has(context)) headers['x-amz-content-sha256'] = 'UNSIGNED-PAYLOAD';
      return await next(args);
    },
    { step: 'build', name: 'unsignedPayload', priority: 'low' },
  );
}

/**
 * Decides whether uploads may be sent unsigned, by testing whether the server verifies CRC-32. The first large body is signed and carries a
 * CRC-32. Later bodies are sent unsigned only if the server returned the same CRC-32. If the server stops returning it, or refuses an
 * unsigned body, that body is sent again signed, and so are all later bodies.
 */
class ChecksummedUploads {
  readonly #announced: boolean;
  /** Whether the server returns the CRC-32 of an upload. It is undefined until the first large upload has finished. */
  #serverEchoesCrc32: boolean | undefined;
  /** The IDs of the multipart uploads that were started with CRC-32 checksums. Each part of such an upload must carry a CRC-32. */
  readonly #withCrc32 = new Set<string>();

  constructor(announced: boolean) {
    this.#announced = announced;
  }

  async run<Result extends { output: unknown }>(command: string, input: object, send: Send<Result>): Promise<Result> {
    const { Body: body, UploadId = '' } = input as Fields;
    if (command === 'CreateMultipartUploadCommand') return await this.#startUpload(input, send);
    if (/^(?:Complete|Abort)MultipartUploadCommand$/.test(command)) this.#withCrc32.delete(UploadId);
    const isPart = command === 'UploadPartCommand' && this.#withCrc32.has(UploadId);
    return isPart && body instanceof Uint8Array ? await this.#uploadPart(input, body, send) : await send(input);
  }

  /** Starts a multipart upload that announces CRC-32 checksums. If the server refuses that, it starts the upload without them. */
  async #startUpload<Result extends { output: unknown }>(input: object, send: Send<Result>): Promise<Result> {
    if (this.#serverEchoesCrc32 === false && !this.#announced) return await send(input);
    try {
      const begun = await send({ ...input, ChecksumAlgorithm: 'CRC32' });
      this.#withCrc32.add((begun.output as Fields).UploadId ?? '');
      return begun;
    } catch (error) {
      if (this.#announced || !isRejectedForm(error)) throw error;
      const begun = await send(input);
      this.#serverEchoesCrc32 = false;
      return begun;
    }
  }

  /** Sends a part with its CRC-32. It tries an unsigned request if that is allowed, and falls back to a signed one. */
  async #uploadPart<Result extends { output: unknown }>(
    input: object,
    body: Uint8Array,
    send: Send<Result>,
  ): Promise<Result> {
    const ChecksumCRC32 = checksumOf(body);
    const echoesCrc32 = ({ output }: Result): boolean => (output as Fields).ChecksumCRC32 === ChecksumCRC32;
    const mayBeUnsigned = this.#serverEchoesCrc32 === true && body.length >= UNSIGNED_BYTES_MIN;
    if (mayBeUnsigned) {
      try {
        const result = await send({ ...input, ChecksumCRC32 }, { unsigned: true });
        if (echoesCrc32(result)) return result;
      } catch (error) {
        if (!isRejectedForm(error)) throw error;
      }
    }
    const result = await send({ ...input, ChecksumCRC32 });
    // Parts are uploaded in parallel, so another part may have recorded a result in the meantime. Do not overwrite that result.
    if (mayBeUnsigned) this.#serverEchoesCrc32 = false;
    else this.#serverEchoesCrc32 ??= echoesCrc32(result);
    return result;
  }
}

function checksumOf(body: Uint8Array): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(crc32(body));
  return bytes.toString('base64');
}

function isRejectedForm(error: unknown): boolean {
  return UNSIGNED_REFUSED_STATUSES.includes(readS3Failure(error).status ?? 0);
}
