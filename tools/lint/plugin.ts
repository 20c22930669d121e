import type { RuleTester } from 'oxlint/plugins-dev';

type Rule = Parameters<RuleTester['run']>[1];
type Visitor = ReturnType<NonNullable<Rule['create']>>;
type Binary = Parameters<NonNullable<Visitor['BinaryExpression']>>[0];
type Node = Binary['parent'];

const WALL_READING = /^(?:(?:Date|[\w.#?]*[cC]lock)\??\.now|new Date\(\)\.(?:getTime|valueOf))\(\)$/;
const MEASURING = new Set(['-', '<', '<=', '>', '>=']);

/**
 * Forbids deadlines and durations that are based on the wall clock. It reports adding to the current time, except inside `new Date()`, and
 * measuring the time between two clock reads. Comparing with a stored time is allowed. The rule tracks clock values through the variables
 * and fields of one file, but not through function parameters.
 */
const noWallClockDeadline: Rule = {
  meta: {
    messages: {
      deadline: 'This deadline moves when the clock is set. Use pollUntil, withTimeout or monotonicMs.',
      duration: 'This duration is wrong when the clock is set. Use monotonicMs.',
    },
  },
  create(context) {
    const { sourceCode } = context;
    // Skip files that never read the clock, which most do not, so that their syntax trees need not be built.
    if (!/\.now\(\)|new Date\(\)\./.test(sourceCode.text)) return {};
    const assigned = new Map<unknown, Node[]>();
    const operations: Binary[] = [];

    /** Identifies a variable by its declaration, and a field by its name. */
    function assignmentTarget(node: Node): unknown {
      if (node.type === 'MemberExpression') return sourceCode.getText(node.property);
      if (node.type !== 'Identifier') return node;
      let scope = sourceCode.getScope(node);
      while (!scope.set.has(node.name) && scope.upper !== null) scope = scope.upper;
      return scope.set.get(node.name) ?? node;
    }

    function assign(target: unknown, value: Node | null): void {
      if (value !== null) assigned.set(target, [...(assigned.get(target) ?? []), value]);
    }

    function isWall(node: Node, seen = new Set<Node>()): boolean {
      if (seen.has(node)) return false;
      seen.add(node);
      if (node.type === 'CallExpression' && WALL_READING.test(sourceCode.getText(node))) return true;
      return sourcesOf(node).some((source) => isWall(source, seen));
    }

    function sourcesOf(node: Node): Node[] {
      switch (node.type) {
        case 'CallExpression':
          return sourceCode.getText(node.callee).startsWith('Math.') ? node.arguments : [];
        case 'LogicalExpression':
          return [node.left, node.right];
        case 'ConditionalExpression':
          return [node.consequent, node.alternate];
        case 'ChainExpression':
        case 'TSNonNullExpression':
          return [node.expression];
        default:
          return assigned.get(assignmentTarget(node)) ?? [];
      }
    }

    function isInDate({ parent }: Node): boolean {
      if (parent?.type === 'BinaryExpression') return isInDate(parent);
      return parent?.type === 'NewExpression' && sourceCode.getText(parent.callee) === 'Date';
    }

    return {
      VariableDeclarator: ({ id, init }) => assign(assignmentTarget(id), init),
      AssignmentExpression: ({ left, right }) => assign(assignmentTarget(left), right),
      Property: ({ key, value }) => assign(sourceCode.getText(key), value),
      PropertyDefinition: ({ key, value }) => assign(sourceCode.getText(key), value),
      BinaryExpression: (node) => void operations.push(node),
      'Program:exit'() {
        for (const node of operations) {
          const readings = [node.left, node.right].filter((side) => isWall(side)).length;
          if (node.operator === '+' && readings > 0 && !isInDate(node)) context.report({ node, messageId: 'deadline' });
          if (MEASURING.has(node.operator) && readings === 2) context.report({ node, messageId: 'duration' });
        }
      },
    };
  },
};

const PLAIN_SIGNAL = /^(?:\w+\.)?AbortSignal(?:\??\.timeout|\[.timeout.\])$/;
/** Matches the names of the timeout options of NATS, gRPC, the S3 SDK and Node. */
const LIBRARY_OPTION = /^(?:timeout|(?:connection|socket|request|headers)Timeout|deadline)$/;

/**
 * Forbids `AbortSignal.timeout`, and library timeouts that are not wrapped in `stretched()`. It ignores `setTimeout`, whose purpose is
 * unknown.
 */
const noPlainTimeout: Rule = {
  meta: {
    messages: {
      signal: 'This timeout also runs while the process is starved. Use responseTimeout.',
      option: 'Tests cannot stretch this timeout. Give the library a responseTimeout, or else use stretched().',
    },
  },
  create(context) {
    const { sourceCode } = context;
    if (!/timeout\b|deadline\b/i.test(sourceCode.text)) return {};
    return {
      MemberExpression(node) {
        if (PLAIN_SIGNAL.test(sourceCode.getText(node))) context.report({ node, messageId: 'signal' });
      },
      VariableDeclarator(node) {
        if (/\btimeout\b.*\} = AbortSignal$/s.test(sourceCode.getText(node))) {
          context.report({ node, messageId: 'signal' });
        }
      },
      Property(node) {
        if (node.parent.type !== 'ObjectExpression' || !LIBRARY_OPTION.test(sourceCode.getText(node.key))) return;
        // Allow `stretched()`, and also string literals and flag declarations, which start no timer.
        if (/^'|^duration\(|\bstretched\(/.test(sourceCode.getText(node.value))) return;
        context.report({ node, messageId: 'option' });
      },
    };
  },
};

const DISK_FUNCTIONS = new Map([
  ['tmpdir', 'folder'],
  ['statfs', 'space'],
  ['statfsSync', 'space'],
]);

/** Forbids `tmpdir`, `statfs` and `statfsSync`. It matches the identifiers, so that it catches every form of import. */
const noRawDisk: Rule = {
  meta: {
    messages: {
      folder: 'This folder may be memory or a small volume, and nothing guards its room. Use makeScratch.',
      space: 'The fields of statfs differ between file systems. Use readDiskSpace.',
    },
  },
  create(context) {
    if (!/tmpdir|statfs/.test(context.sourceCode.text)) return {};
    const reported = new Set<string>();
    return {
      Identifier(node) {
        const messageId = DISK_FUNCTIONS.get(node.name);
        if (messageId === undefined || reported.has(messageId)) return;
        reported.add(messageId);
        context.report({ node, messageId });
      },
    };
  },
};

// oxlint-disable-next-line import/no-default-export -- oxlint reads a plugin from its default export.
export default {
  meta: { name: 'etcd-ops' },
  rules: {
    'no-wall-clock-deadline': noWallClockDeadline,
    'no-plain-timeout': noPlainTimeout,
    'no-raw-disk': noRawDisk,
  },
};
