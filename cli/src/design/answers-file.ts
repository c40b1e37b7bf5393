/** Reads the argument of `--answers`: an answers file, or a decision saved in a knowledge base. */
import path from 'node:path';
import { type ParsedAnswers, readAnswers } from '../../../design/decide/answers';
import { type SavedDecision, savedDecisions } from '../../../design/show/saved';
import { readValidText } from '../../../host/disk';
import { Failure } from '../failure';
import { errorLines, readDataFile } from '../files/data-file';
import { relativePath } from '../files/shown-paths';
import { printable } from '../terminal/text';

export interface GivenAnswers extends Omit<ParsedAnswers, 'errors'> {
  /** Present only if the answers come from a saved decision. */
  readonly choices?: SavedDecision['choices'];
}

/** Matches `FILE.md` and `FILE.md#ID`. */
export const savedDecisionPattern = /^(.+?\.(?:md|markdown))(?:#(.*))?$/i;

/**
 * Reads the answers from `given`, which is `FILE` or `FILE.md#ID`. The id is optional if the file has only one decision. Throws a `Failure`
 * for invalid answers.
 */
export function loadAnswers(given: string, cwd: string): GivenAnswers {
  const [, knowledgeBase, id] = savedDecisionPattern.exec(given) ?? [];
  if (knowledgeBase === undefined) {
    const data = readDataFile(given, 'answers', cwd);
    const read = readAnswers(data.value, data.numberSource);
    return read.errors.length > 0 ? data.refuse(read.errors) : read;
  }
  const file = path.resolve(cwd, knowledgeBase);
  const shown = relativePath(cwd, file);
  const source = readValidText(file);
  if (source.kind !== 'text') throw new Failure(`\`${shown}\` cannot be read: ${source.reason}.`);
  const saved = selectDecision(savedDecisions(source.text), id, shown);
  if (saved.errors.length === 0) return saved;
  const lines = errorLines(saved.errors, (error) => `${error.path}: ${error.message}`);
  throw new Failure(`the answers of \`${printable(saved.id)}\` in \`${shown}\` contain errors.\n${lines}`);
}

function selectDecision(saved: readonly SavedDecision[], id: string | undefined, shown: string): SavedDecision {
  const [first, second] = saved;
  if (!first) throw new Failure(`\`${shown}\` contains no saved decision.`);
  const ids = printable(saved.map((one) => one.id).join(', '));
  if (!id && second) throw new Failure(`\`${shown}\` contains several decisions: ${ids}. Name one with \`--answers ${shown}#ID\`.`);
  const found = id ? saved.find((one) => one.id === id || one.id === `decision/${id}`) : first;
  if (!found) throw new Failure(`\`${shown}\` contains no decision \`${id}\`. Expected one of ${ids}.`);
  return found;
}
