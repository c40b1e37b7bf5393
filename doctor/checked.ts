/** How much of the user's own project, logs and nodes a diagnosis looked at. */
import type { Formation } from '../core/project/formation/model';
import { rowsOf } from '../core/project/formation/rows';
import { countWithNoun } from '../core/text/words';
import type { DiagnosisCoverage, NodeView } from './diagnosis';
import type { ScannedLog } from './log/scanner';

const maxListedFiles = 5;

export function projectCoverage({ deployments }: Pick<Formation, 'deployments'>): DiagnosisCoverage {
  const rows = deployments.flatMap((deployment) => rowsOf({ ...deployment, leftOut: [] }));
  const known = rows.filter(({ kind }) => kind === 'known');
  const files = [...new Set(known.flatMap(({ place }) => place?.path ?? []))];
  const counts = { files: files.length, settings: rows.length, knownSettings: known.length };
  if (known.length === 0) {
    const text = 'Found no discovery, node name or deployment in the files.';
    return { isNothing: true, text, ...counts };
  }
  const listed = `${files.slice(0, maxListedFiles).join(', ')}${files.length > maxListedFiles ? ', …' : ''}`;
  const isOff = deployments.every(({ distribution }) => distribution.kind !== 'unknown' && distribution.value === 'none');
  const mayDiscover = deployments.some(({ discovery }) => discovery.some(({ enabled }) => enabled.kind === 'unknown' || enabled.value));
  const text = [
    `Checked ${known.length} of ${countWithNoun(rows.length, 'setting')}, in ${countWithNoun(files.length, 'file')} (${listed})`,
    known.length < rows.length ? '; the other settings are defaults or unknown.' : '.',
    isOff ? ' Distribution is off, so each node runs alone.' : mayDiscover ? '' : ' Found no discovery that connects the nodes.',
  ].join('');
  return { isNothing: false, text, ...counts };
}

/** Summarizes how much of the logs and probe output was checked. `nodes` is undefined without probe output. */
export function inputCoverage({ lines, knownLines }: ScannedLog, nodes: readonly NodeView[] | undefined): DiagnosisCoverage {
  const ofLog = `Read ${countWithNoun(lines, 'log line')}, and recognised ${knownLines || 'none'} as being about nodes or their connections.`;
  if (!nodes) return { isNothing: knownLines === 0, text: ofLog, lines, knownLines };
  const answered = nodes.filter(({ sees }) => sees !== undefined).length;
  const text = `Checked ${answered} of ${countWithNoun(nodes.length, 'node')} that the probe saw.${lines > 0 ? ` ${ofLog}` : ''}`;
  return { isNothing: answered + knownLines === 0, text, lines, knownLines, nodes: answered };
}
