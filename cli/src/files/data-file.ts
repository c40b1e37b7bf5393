/** Reads user-written JSON and YAML files, and reports errors in them by line and column. */
import path from 'node:path';
import { parseData } from '../../../core/text/data';
import { limits } from '../../../core/text/limits';
import { lineStarts, positionAt } from '../../../core/text/positions';
import { readValidText } from '../../../host/disk';
import { Failure } from '../failure';
import { printable } from '../terminal/text';
import { relativePath } from './shown-paths';

/** A parsed file that can map a key path back to its position in the source. */
export interface DataFile {
  readonly value: unknown;
  /** The text of an unquoted decimal number in YAML, by the path of its key. */
  numberSource(path: string): string | undefined;
  /** Throws a `Failure` that lists the errors with their positions. A path looks like `steps[2].node`, or is empty for the root. */
  refuse(errors: readonly { readonly path: string; readonly message: string }[]): never;
}

const decimalAfterKey = /^[^:\n]*:\s*(\d+\.\d+)(?![\w.])/;

/** Formats one line per error up to the limit, then "… and N more." */
export function errorLines<Item>(errors: readonly Item[], lineOf: (error: Item) => string): string {
  const lines = errors.slice(0, limits.errors.most).map((error) => printable(lineOf(error)));
  return [...lines, ...(errors.length > lines.length ? [`… and ${errors.length - lines.length} more.`] : [])].join('\n');
}

/** Reads and parses a file, or throws a `Failure`. `what` names the expected content in messages, such as `answers` or `a scenario`. */
export function readDataFile(given: string, what: string, cwd: string): DataFile {
  const file = path.resolve(cwd, given);
  const shown = relativePath(cwd, file);
  const source = readValidText(file);
  if (source.kind !== 'text') throw new Failure(`\`${shown}\` cannot be read: ${source.reason}.`);
  const { text } = source;
  const parsed = parseData(file, text);
  if (!parsed) throw new Failure(`\`${shown}\` cannot be read as ${what}: its name must end in .json, .yaml or .yml.`);
  if (text.trim() === '') throw new Failure(`\`${shown}\` is empty: expected ${what}.`);
  const starts = lineStarts(text);
  const placeAt = (offset: number): string => {
    const { line, column } = positionAt(starts, offset);
    return `${shown}:${line}:${column}`;
  };
  if ('errors' in parsed) {
    const lines = errorLines(parsed.errors, ({ message, offset }) => `${placeAt(offset)}: ${message}`);
    throw new Failure(`\`${shown}\` cannot be parsed.\n${lines}`);
  }
  return {
    value: parsed.value,
    numberSource: (at) => (/\.ya?ml$/i.test(file) ? decimalAfterKey.exec(text.slice(parsed.offsetOf(at)))?.[1] : undefined),
    refuse(errors) {
      const lines = errorLines(errors, (error) => {
        const place = placeAt(parsed.offsetOf(error.path));
        return error.path === '' ? `${place}: ${error.message}` : `${place}: ${error.path}: ${error.message}`;
      });
      throw new Failure(`\`${shown}\` contains errors.\n${lines}`);
    },
  };
}
