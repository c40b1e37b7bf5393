/** What the race files and drill files that are written for a finding share. */
import { elixirString } from '../../../core/text/elixir';

/** A placeholder that fails loudly. The editor selects the first one. */
export const todo = (what: string): string => `raise(${elixirString(`TODO: ${what}`)})`;

/** Whether code can name the module, which is not so where a macro computes its name. */
export const isAlias = (module: string): boolean => /^[A-Z][\w.]*$/.test(module);

/** The comment at the top of the file, and its version. */
export function headOf(rule: string, command: 'race' | 'drill', lines: readonly string[]): readonly string[] {
  const next = lines.some((line) => line.includes('raise("TODO')) ? 'Replace each TODO, then run it' : 'Run it';
  return [
    `# Reproduces a finding of ${rule}.`,
    `# ${next} from the Testing view or with \`netsplit ${command}\`.`,
    `version ${command === 'race' ? 2 : 1}`,
    '',
  ];
}
