/** The first bytes of an object that the API server stores as protobuf, which is the encoding of built-in kinds. */
export const PROTOBUF_MAGIC = Buffer.from('k8s\0');
/** An object in CBOR begins with the tag "self-described CBOR" (RFC 8949). */
export const CBOR_MAGIC = Buffer.of(0xd9, 0xd9, 0xf7);
/** A compressed object begins with these bytes. */
export const FRAME_MAGIC = Buffer.from('\0k8s');
