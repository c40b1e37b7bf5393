/** Finds the code that Oban and Quantum run on a schedule. */

import type { FileFacts } from '../../elixir/facts';
import { descendants, type Expr, isAtom, tupleItems } from '../../elixir/ir';
import { withSeparateBudget } from '../../elixir/step-budget';
import { callSitesInFunction } from '../calls/call-graph';
import { type Code, onceForName } from '../summaries/project-code';
import { definitionOf } from '../values/data-flow';
import { contactsPeer } from './fan-out';
import type { Occasion } from './occasions';
import { workFrom } from './work';

const jobsMemo = onceForName<readonly Occasion[]>();

/** Returns the repeating jobs that reach every node. Oban runs a job on one node, so it must contact the others. */
export const scheduledJobsOf = (code: Code): readonly Occasion[] =>
  jobsMemo(code, '', () => [
    ...jobsNamed(code, code.gather(['crontab'], obanJobsIn)).filter(({ sites }) => sites.some((site) => contactsPeer(code, site))),
    ...jobsNamed(code, code.gather(['config', 'jobs'], quantumJobsIn)),
  ]);

const jobsNamed = (code: Code, names: readonly string[]): readonly Occasion[] =>
  [...new Set(names)]
    .flatMap((name) => code.functionsNamed(name))
    .map((fn) => ({ on: 'timer', module: fn.module, ...withSeparateBudget(() => workFrom(code, { sites: callSitesInFunction(fn) })) }));

/** Returns the parts of the entries that are listed under `key`, except those that run only at boot. */
const entryPartsOf = (file: FileFacts, key: string): readonly Expr[] =>
  file.exprs
    .flatMap((e) => (e.kind === 'pair' && isAtom(e.key, key) ? definitionOf(file, e.value) : []))
    .flatMap((list) => (list.kind === 'list' ? list.items : list))
    .filter(({ range }) => !file.text.slice(range.start, range.end).includes('"@reboot"'))
    .flatMap((entry) => [...descendants(entry)]);

const obanJobsIn = (file: FileFacts): readonly string[] =>
  entryPartsOf(file, 'crontab').flatMap((e) => (e.kind === 'alias' ? [`${e.name}.perform`, `${e.name}.process`] : []));

const quantumJobsIn = (file: FileFacts): readonly string[] =>
  entryPartsOf(file, 'jobs').flatMap((e) => {
    if ((e.kind === 'call' || e.kind === 'capture') && e.module) return `${e.module}.${e.name}`;
    const [module, name] = tupleItems(e);
    return module?.kind === 'alias' && name?.kind === 'atom' ? `${module.name}.${name.value}` : [];
  });
