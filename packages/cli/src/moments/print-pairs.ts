import { asBase64, asHex, keyText, type KeyValue, type MomentFacts } from '@etcd-ops/core';
import { forTerminal, quoted } from '../output/shown-bytes.ts';

export interface PrintOptions {
  keysOnly: boolean;
  printValueOnly: boolean;
  hex: boolean;
  /** On a terminal, binary data is escaped. A file or pipe gets the original bytes. */
  isTerminal: boolean;
}

export interface PairTotals {
  /** Number of keys in the range, regardless of how many were printed. */
  count: number;
  printed: number;
}

/** Formats the output of `etcd-ops get`: its start, each key-value pair, and its end. */
export interface PairPrinter {
  begin(facts: MomentFacts): string;
  pair(pair: KeyValue, isFirst: boolean): (string | Uint8Array)[];
  end(totals: PairTotals): string;
}

/** Returns the printer for a format of `etcdctl get`. Source: etcd, etcdctl/ctlv3/command/printer_{simple,json,fields}.go. */
export function pairPrinter(format: 'simple' | 'json' | 'fields', options: PrintOptions): PairPrinter {
  if (format === 'json') return jsonPrinter(options);
  return format === 'fields' ? fieldsPrinter(options) : simplePrinter(options);
}

/** Prints a key and its value on separate lines. With --keys-only the line of the value is empty, as scripts for etcdctl expect it. */
function simplePrinter({ keysOnly, printValueOnly, hex, isTerminal }: PrintOptions): PairPrinter {
  const shown = (bytes: Uint8Array, onTerminal: (bytes: Uint8Array) => string): string | Uint8Array =>
    hex ? asHex(bytes) : isTerminal ? onTerminal(bytes) : bytes;
  return {
    begin: () => '',
    pair: ({ key, value }) => [
      // Keys are escaped in the form that every command accepts as input.
      ...(printValueOnly ? [] : [shown(key, keyText), '\n']),
      ...(keysOnly ? [] : [shown(value, forTerminal)]),
      '\n',
    ],
    end: () => '',
  };
}

/**
 * Prints one JSON document, with keys and values in base64. It is built by hand, because JSON.stringify cannot write a 64-bit lease.
 * As in etcdctl, empty fields are omitted, so the first pair opens the array `kvs`, and `end` closes it only if there was a pair.
 */
function jsonPrinter({ keysOnly }: PrintOptions): PairPrinter {
  return {
    begin: ({ cluster, timeline, revision, observedMs }) => {
      const reached = observedMs === undefined ? undefined : new Date(observedMs).toISOString();
      return `{"header":${JSON.stringify({ revision, cluster, timeline, reached })}`;
    },
    pair: ({ key, createRevision, modRevision, version, value, lease }, isFirst) => [
      `${isFirst ? ',"kvs":[' : ','}{"key":"${asBase64(key)}","create_revision":${createRevision},"mod_revision":${modRevision},"version":${version}`,
      keysOnly || value.length === 0 ? '' : `,"value":"${asBase64(value)}"`,
      lease === 0n ? '}' : `,"lease":${lease}}`,
    ],
    end: ({ count, printed }) => {
      const hasMore = printed > 0 && printed < count;
      return `${printed > 0 ? ']' : ''}${hasMore ? ',"more":true' : ''}${count > 0 ? `,"count":${count}` : ''}}\n`;
    },
  };
}

function fieldsPrinter({ keysOnly, hex }: PrintOptions): PairPrinter {
  const shown = (bytes: Uint8Array): string => (hex ? `"${asHex(bytes)}"` : quoted(bytes));
  return {
    begin: ({ revision, timeline }) =>
      `"Revision" : ${revision}\n${timeline === undefined ? '' : `"Timeline" : ${timeline}\n`}`,
    pair: ({ key, createRevision, modRevision, version, value, lease }) => [
      `"Key" : ${shown(key)}\n"CreateRevision" : ${createRevision}\n"ModRevision" : ${modRevision}\n`,
      `"Version" : ${version}\n"Value" : ${keysOnly ? '""' : shown(value)}\n"Lease" : ${lease}\n`,
    ],
    end: ({ count, printed }) => `"More" : ${printed > 0 && printed < count}\n"Count" : ${count}\n`,
  };
}
