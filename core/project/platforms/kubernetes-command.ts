/** Kubernetes replaces `$(NAME)` in a container's `command` and `args` before any shell sees them. */
import { markedReference } from './shell-words';
import { literalOf, type SymbolicText } from './values';
import type { Container } from './workload';

/** The variables that Kubernetes defines for each Service. */
const serviceVariablePattern = /^[A-Z\d_]+_SERVICE_(?:HOST|PORT)/;

/** Returns what replaces `$(name)`, or undefined if it stays. The variables of the image do not count. */
export function referencedValueOf({ variables, unread }: Pick<Container, 'variables' | 'unread'>, name: string): SymbolicText | undefined {
  const hole = { label: `\${${name}}`, variable: name };
  if (variables.has(name)) return variables.get(name)?.value;
  if (unread) return [{ ...hole, unread }];
  return serviceVariablePattern.test(name) ? [{ ...hole, isFree: true }] : undefined;
}

/** Returns the words as shell text with the same effect. A `$(…)` that stays is a command only in the script of a shell. */
export function withReferencesResolved(words: readonly string[], container: Container): readonly string[] {
  return words.map((word, index) => {
    // Without `command`, the image's entry point may be `sh -c`.
    const isScript = index === 0 ? !container.entrypoint : /^-[a-z]{0,5}c$/.test(words[index - 1] ?? '');
    const resolved = word.replace(/\$\$|\$\(([\w.-]+)\)/g, (whole, name: string | undefined) => {
      if (name === undefined) return '$';
      // A source that cannot be read is not taken to define a command's name, such as `hostname`.
      const isCommand = isScript && !container.variables.has(name) && !/[A-Z]/.test(name);
      const value = isCommand ? undefined : referencedValueOf(container, name);
      return value ? ((isScript ? literalOf(value) : undefined) ?? markedReference(name)) : whole;
    });
    return isScript ? resolved : resolved.replace(/\$\([^)]*\)?/g, (text) => text.replace(/[$()\s|;&]/g, '\\$&'));
  });
}
