/** Helpers for generating race and drill files from a finding. */
import { drillVersionLine, elixirString } from '../text/elixir';

/** The name of a drill and its body. */
export interface Draft {
  readonly title: string;
  readonly lines: readonly string[];
  /** Further drills, which pass before the fix, and fail if it breaks something. */
  readonly others?: readonly Pick<Draft, 'title' | 'lines'>[];
  /** The lines of the functions that follow the drills. */
  readonly helpers?: readonly string[];
}

/** A placeholder that fails loudly. The editor selects the first one. */
export const todo = (what: string): string => `raise(${elixirString(`TODO: ${what}`)})`;

export const hasTodo = (text: string): boolean => text.includes('raise("TODO');

export const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => line && `  ${line}`);

/** Whether the module name is a literal alias. False if a macro computes it. */
export const isAlias = (module: string): boolean => /^[A-Z][\w.]*$/.test(module);

/** Returns the file's opening comment and its `version` line. */
export function fileHeaderLines(rule: string, command: 'race' | 'drill', lines: readonly string[]): readonly string[] {
  const next = lines.some(hasTodo) ? 'Replace each TODO, then run it' : 'Run it';
  return [
    `# Reproduces a finding of ${rule}.`,
    `# ${next} from the Testing view or with \`netsplit ${command}\`.`,
    command === 'race' ? 'version 2' : drillVersionLine,
    '',
  ];
}
