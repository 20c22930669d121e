// The first bytes of stored objects. A command can test for them before it loads the rest of this package.
export { CBOR_MAGIC, FRAME_MAGIC, PROTOBUF_MAGIC } from './magic-bytes.ts';
