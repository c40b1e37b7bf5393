/** The action for findings that are lowered because nothing shows a cluster: it writes `"cluster": true` to `.netsplit.json`. */
import { modify } from 'jsonc-parser';
import type { LintFinding } from '../../../core/lint/linter';
import { lineEnding } from '../../../core/text/positions';
import { configurationName } from '../../../core/workspace/configurations';
import { placeIn } from '../../../core/workspace/places';
import type { FileSettings } from '../../../core/workspace/workspace';
import type { Action } from './actions';

/** Where the client cannot make the edit, the title still says what to do. */
export function declareCluster(
  findings: readonly LintFinding[],
  { root, configuration }: FileSettings,
  canCreate: boolean,
): Action | undefined {
  const lowered = findings.filter(({ loweredFrom }) => loweredFrom !== undefined);
  if (lowered.length === 0 || root === undefined) return undefined;
  const severity = lowered.some(({ loweredFrom }) => loweredFrom === 'error') ? 'an error' : 'a warning';
  const action: Action = {
    title: `Declare a cluster to make this ${severity}`,
    kind: 'fix',
    findings: lowered,
  };
  if (configuration ? configuration.errors.length > 0 || configuration.unreadable : !canCreate)
    return { ...action, title: `Declare a cluster: set "cluster": true in ${configurationName}` };
  const text = configuration?.text;
  const edits = text === undefined ? [{ range: { start: 0, end: 0 }, newText: '{\n  "cluster": true\n}\n' }] : declarationIn(text);
  return { ...action, elsewhere: { file: configuration?.file ?? placeIn(root, configurationName), text, edits } };
}

function declarationIn(text: string): NonNullable<Action['edits']> {
  const indentation = /^[ \t]+(?=")/m.exec(text)?.[0] ?? '  ';
  const formattingOptions = { insertSpaces: !indentation.includes('\t'), tabSize: indentation.length, eol: lineEnding(text) };
  const edits = modify(text, ['cluster'], true, { formattingOptions, getInsertionIndex: (keys) => (keys[0] === '$schema' ? 1 : 0) });
  return edits.map(({ offset, length, content }) => ({ range: { start: offset, end: offset + length }, newText: content }));
}
