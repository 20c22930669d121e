import type { LocalizedText, UsageProblem } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import { suggestCall, suggestForVerb } from '../options/near-misses.ts';

/** Returns the positional argument of a command. Adds an entry to `problems` for each missing, unknown or surplus argument. */
export function readPositional(
  command: Command,
  positional: readonly string[],
  problems: UsageProblem[],
): string | undefined {
  const { argument } = command;
  const first = argument && positional[0];
  // `argument.more` is how many further words the command accepts after its argument.
  const surplus = argument === undefined ? positional : positional.slice(1 + (argument.more ?? 0));
  if (command.runsProgram === true && surplus.length > 0) {
    problems.push({
      message: { en: `Unexpected argument "${surplus[0]}"`, zh: `命令行上有多余的 "${surplus[0]}"` },
      remedy: {
        en: `Put -- before the program, and quote a time that contains spaces: etcd-ops ${command.name} 'yesterday 14:00' -- kubectl get pods.`,
        zh: `请在程序之前写 --，并给含空格的时间加上引号：etcd-ops ${command.name} '昨天 14:00' -- kubectl get pods。`,
      },
    });
    return first;
  }
  // A verb and the names after it are one mistake.
  const forVerb = suggestForVerb(command, surplus);
  for (const word of forVerb === undefined ? surplus : [surplus.join(' ')]) {
    problems.push({
      message: { en: `Unexpected argument "${word}"`, zh: `命令行上有多余的 "${word}"` },
      remedy:
        forVerb ??
        withSuggestion(surplus.length === 1 ? suggestCall(command, word) : undefined, {
          en: `Put each value directly after its flag. \`etcd-ops ${command.name} -h\` shows examples.`,
          zh: `值应跟在参数之后；示例见 \`etcd-ops ${command.name} -h\`。`,
        }),
    });
  }
  if (argument === undefined) return undefined;
  const { en, zh, choices } = argument;
  const remedy =
    choices === undefined
      ? { en: `Specify ${en}.`, zh: `请给出：${zh}。` }
      : {
          en: `Specify one of these: ${choices.join(', ')}. \`etcd-ops ${command.name} -h\` explains them.`,
          zh: `请给出 ${choices.join('、')} 之一。说明见 \`etcd-ops ${command.name} -h\`。`,
        };
  if (first === undefined && argument.required) {
    problems.push({
      message: {
        en: `etcd-ops ${command.name} needs ${withArticle(argument.name)}`,
        zh: `etcd-ops ${command.name} 需要 ${argument.name}`,
      },
      remedy,
    });
  } else if (first !== undefined && argument.choices?.includes(first) === false) {
    const message = { en: `There is no ${argument.name} "${first}"`, zh: `没有 ${argument.name} "${first}"` };
    problems.push({ message, remedy: withSuggestion(suggestCall(command, first), remedy) });
  }
  return first;
}

function withSuggestion(suggestion: LocalizedText | undefined, remedy: LocalizedText): LocalizedText {
  return suggestion === undefined ? remedy : { en: `${suggestion.en} ${remedy.en}`, zh: suggestion.zh + remedy.zh };
}

/** Prepends "a" or "an", depending on the noun's first letter. This simple rule is correct for the names of all arguments. */
function withArticle(noun: string): string {
  return `${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
}
