/** Finds where the earlier steps of an `Ecto.Multi` check the value that a later step updates. */

import { ancestorsOf, type FileFacts } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants } from '../../elixir/ir';
import { isMulti } from '../../libraries/ecto';
import { contains } from '../../text/positions';
import { bodiesCalledBy } from '../calls/callees';
import type { ExprInFile } from '../calls/references';
import { patternIds } from '../summaries/field-writes';
import type { Code } from '../summaries/project-code';
import { inputsOf, reachedFrom } from '../values/data-flow';
import { runOf } from './call-effects';
import { headsOf, testsState } from './fields-read';

export interface StepCheck {
  readonly at: ExprInFile;
  readonly field: string;
}

/** `sites` are an update and the calls that lead to it. A step that writes copies many fields, so only its tests count. */
export function checksInEarlierSteps(code: Code, sites: readonly ExprInFile[], fields: readonly string[]): readonly StepCheck[] {
  if (fields.length === 0 || !sites.some((site) => callsAround(site).some(isMulti))) return [];
  const own = new Set(sites.map(([e]) => e));
  const steps = new Map(sites.flatMap((site, at) => stepsBefore(site, at > 0).map((step) => [step, site[1]] as const)));
  return [...steps].flatMap(([step, file]) => {
    const { effects, exprs } = runOf(code, [[step, file], ...partsOfStep(code, file, step)], ([e]) => own.has(e));
    const writes = effects.some(({ kind }) => kind === 'changes' || kind === 'inserts');
    return [...exprs, ...headsOf(exprs)].flatMap((at) => {
      const [e, home] = at;
      // A pair reads its field only in a pattern.
      const matched = e.kind === 'pair' && patternIds(home).has(e.id) ? atomOrTagOf(e.key) : undefined;
      const field = e.kind === 'field' && (!writes || testsState(home, e)) ? e.name : matched;
      return field !== undefined && fields.includes(field) ? { at, field } : [];
    });
  });
}

const callsAround = ([site, file]: ExprInFile): readonly Call[] => [site, ...ancestorsOf(file, site)].filter((e) => e.kind === 'call');

/** The calls that a Multi passes through before it gets to the site: `Multi.run`, or a function that adds steps, as a caller may. */
function stepsBefore(site: ExprInFile, isCaller: boolean): readonly Call[] {
  const [own, file] = site;
  const adding = callsAround(site).filter((call) => isMulti(call) || (isCaller && call === own));
  const given = adding.flatMap(({ args: [first] }) => (first && !contains(first.range, own.range) ? first : []));
  return [...reachedFrom(given, (e) => (e.kind === 'call' ? e.args.slice(0, 1) : inputsOf(file, e)))].filter((e) => e.kind === 'call');
}

/** The step's arguments other than the Multi, and the function that it names by a module, an atom and a list. */
function partsOfStep(code: Code, file: FileFacts, step: Call): readonly ExprInFile[] {
  const [, , module, name, list] = isMulti(step) && step.name === 'run' ? step.args : [];
  const named =
    module?.kind === 'alias' && name?.kind === 'atom' && list?.kind === 'list'
      ? bodiesCalledBy(code, file, { ...step, module: module.name, name: name.value, args: [...step.args.slice(0, 2), ...list.items] })
      : [];
  const given = step.args.slice(1).map((e): ExprInFile => [e, file]);
  return [...given, ...named].flatMap(([e, home]) => [...descendants(e)].map((part): ExprInFile => [part, home]));
}
