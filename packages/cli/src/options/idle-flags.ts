/**
 * Warns once about each "idle" flag, which is a flag on the command line that has no effect. The warning does not change the exit code.
 * Idle flags are detected in three ways:
 *
 * 1. Before the command runs, from its action and its other flags (`flagScopes` and `uses` in its definition).
 * 2. While the command runs, as when `ensure --revision` has nothing to restore (`noteIdleFlags`).
 * 3. After the command has succeeded, if it never read the option. Getters on the options object record each read, so the command's
 *    definition need not declare these flags. However, copying the options object counts as reading every option.
 *
 * Settings from environment variables and files cause no warning, because other commands use them too.
 */
import type { LocalizedText } from '@etcd-ops/texts';
import type { IdleFlags } from './command-uses.ts';
import type { Setting, Settings } from './resolve-options.ts';

export interface IdleNotes {
  tell: (note: LocalizedText) => void;
  /** Whether the notes are printed only after the command has succeeded. */
  isDeferred?: boolean;
}

type Options = Readonly<Record<string, unknown>>;

/** These options select the cluster or the output format before the command runs, so the command itself need not read them. */
const READ_EARLIER = {
  sections: ['general', 'repository', 'store', 'offsite', 'finding', 'etcd'],
  options: /^(?:nats|stateDir$|clusterName$|likeDaemon$)/,
};
const UNREAD = { en: 'the command did not need this setting', zh: '本次执行没有用到该设置' };

const reporters = new WeakMap<object, IdleFlagReporter>();

/** Warns once about each flag on the command line that has no effect in this invocation. */
export class IdleFlagReporter {
  /** The typed flags about which no warning has been issued yet. */
  readonly #unreported: Set<Setting>;
  /** The keys of the watched options that the command has not read so far. */
  readonly #unread = new Set<string>();
  readonly #notes: IdleNotes;
  readonly #pending: LocalizedText[] = [];

  constructor(settings: Settings, notes: IdleNotes) {
    // The parser has already warned about the flags that are accepted only for compatibility with other tools.
    const typed = [...settings.values()].filter(
      ({ source, named }) => source === 'flag' && named.flag.kind !== 'unneeded',
    );
    this.#unreported = new Set(typed);
    this.#notes = notes;
  }

  report({ sections = [], options = [], because }: IdleFlags): void {
    const idle = [...this.#unreported].filter(
      ({ named: { key, flag } }) => options.includes(key) || sections.includes(flag.section ?? 'own'),
    );
    if (idle.length === 0) {
      return;
    }
    for (const flag of idle) this.#unreported.delete(flag);
    const names = idle.map(({ origin }) => origin);
    this.#pending.push({
      en: `${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} no effect: ${because.en}.`,
      zh: `${names.join('、')} 不起作用：${because.zh}。`,
    });
    if (this.#notes.isDeferred !== true) {
      this.#flush();
    }
  }

  /** Returns a copy of the options whose getters record which typed flags the command reads. */
  watch(options: Options): Options {
    const watched = { ...options };
    reporters.set(watched, this);
    // Do not warn about unused flags in a dry run. Users add --plan to the command line that they will run later, and the dry run does not
    // use all the flags of that command line.
    if (['plan', 'dryRun', 'check'].some((key) => options[key] === true)) {
      return watched;
    }
    for (const { named } of this.#unreported) {
      const { key, flag } = named;
      const isReadEarlier = READ_EARLIER.sections.includes(flag.section ?? 'own') || READ_EARLIER.options.test(key);
      // A preset, or a flag that also passes on its raw text, may take effect through other options without being read itself.
      const setsOthers = (flag.implies ?? flag.textOption) !== undefined;
      if (isReadEarlier || setsOthers || !(key in options)) {
        continue;
      }
      this.#unread.add(key);
      Object.defineProperty(watched, key, {
        get: () => {
          this.#unread.delete(key);
          return options[key];
        },
      });
    }
    return watched;
  }

  reportUnread(): void {
    this.report({ options: [...this.#unread], because: UNREAD });
    this.#flush();
  }

  #flush(): void {
    for (const note of this.#pending.splice(0)) {
      this.#notes.tell(note);
    }
  }
}

/**
 * Lets a running command report flags that have turned out to have no effect.
 * @param options The same object that the command received, not a copy.
 */
export function noteIdleFlags(options: object, idle: IdleFlags): void {
  reporters.get(options)?.report(idle);
}
