/** Evaluates process names symbolically, to tell whether a cast goes to the name under which a child registers. */

import { type Callee, calleeOf, lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf } from '../../../analysis/values/bindings';
import { comparisonLabelOf, directDefinitionsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { callsIn, type FileFacts } from '../../../elixir/facts';
import { type Call, calledName, children, type Expr } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { nameGivenBy } from '../../../project/usage/cluster-names';

/** A value in terms of its function's parameters, as plain data. */
export interface Term {
  readonly kind: Expr['kind'] | 'parameter' | 'part';
  /** The literal, the parameter's index, or the key or index of a `part`. */
  readonly label: string | number;
  readonly parts: readonly Term[];
  readonly callee?: Callee;
}

const term = (kind: Term['kind'], label: Term['label'], ...parts: readonly Term[]): Term => ({ kind, label, parts });

export const isSameTerm = (a: Term, b: Term): boolean => JSON.stringify(a) === JSON.stringify(b);

export function termOf(file: FileFacts, e: Expr, depth = 10): Term {
  countSteps();
  const binding = bindingOf(file, e);
  const opaque = term('unknown', `${file.path} ${(binding?.at ?? e).id}`);
  if (depth === 0) return opaque;
  const of = (part: Expr): Term => termOf(file, part, depth - 1);
  const source = binding?.source;
  if (source?.from === 'parameter' || source?.from === 'value')
    return source.path.reduce(
      (whole, step) => (step.step === 'key' ? partOf(whole, step.key) : 'index' in step ? partOf(whole, step.index) : opaque),
      source.from === 'value' ? of(source.expr) : term('parameter', source.index),
    );
  const value = e.kind === 'attribute' ? directDefinitionsOf(file, e)[0] : e.kind === 'block' ? e.body.at(-1) : undefined;
  if (value) return of(value);
  if (e.kind === 'field') return partOf(of(e.subject), e.name);
  const [whole, key] = e.kind === 'access' || /^(?:Keyword|Map)\.(?:get|fetch!)$/.test(calledName(e)) ? children(e) : [];
  if (whole && key?.kind === 'atom') return partOf(of(whole), key.value);
  const label = comparisonLabelOf(e);
  return label === undefined
    ? opaque
    : { ...term(e.kind, label, ...children(e).map(of)), ...(e.kind === 'call' && { callee: calleeOf(e) }) };
}

function partOf(whole: Term, key: string | number): Term {
  const items = /^(?:tuple|list|map)$/.test(whole.kind) ? whole.parts : [];
  const known =
    typeof key === 'number' ? items[key] : items.find(({ kind, parts }) => kind === 'pair' && parts[0]?.label === key)?.parts[1];
  return known ?? term('part', key, whole);
}

/** Replaces the parameters by `args`, if given, and each call of a project function by its only result. */
export function resolve(file: FileFacts, code: Code, value: Term, args?: readonly Term[], hops = 3): Term {
  countSteps();
  if (value.kind === 'parameter') return args ? (args[Number(value.label)] ?? term('unknown', 'default')) : value;
  const parts = value.parts.map((part) => resolve(file, code, part, args, hops));
  if (value.kind === 'part' && parts[0]) return partOf(parts[0], value.label);
  const result = hops > 0 ? lookUpDefinitionData(file, code, value.callee, termsIn)?.result : undefined;
  return result ? resolve(file, code, result, parts, hops - 1) : { ...value, parts };
}

/** For each function: its result and the name of the process that it starts, if there is only one of each. */
const termsIn = (file: FileFacts) =>
  perFunction(file, (def) => {
    const only = ([e, other]: readonly Expr[]) => (e && !other ? termOf(file, e) : undefined);
    const names = def.clauses.flatMap((clause) => callsIn(file, clause)).flatMap((call) => nameGivenBy(file, call) ?? []);
    const result = only(resultsOfFunction(def));
    // An opaque part may depend on the arguments, so two calls must not get the same term for it.
    return { result: result && !hasOpaquePart(result) ? result : undefined, name: only(names) };
  });

const hasOpaquePart = ({ kind, parts }: Term): boolean => kind === 'unknown' || parts.some(hasOpaquePart);

export const argumentTermsOf = (file: FileFacts, code: Code, { args }: Call): readonly Term[] =>
  args.map((arg) => resolve(file, code, termOf(file, arg)));

/** Returns the name that the child of a resolved child spec is started with. */
export function nameOfChild(file: FileFacts, code: Code, spec: Term): Term | undefined {
  const [module, name, args] = startOfChild(file, code, spec);
  if (module?.kind !== 'alias' || name?.kind !== 'atom' || args?.kind !== 'list') return undefined;
  const callee = { module: String(module.label), name: String(name.label), arity: args.parts.length };
  const given = lookUpDefinitionData(file, code, callee, termsIn)?.name;
  return given && resolve(file, code, given, args.parts);
}

/** Returns the module, function and arguments that start the child. */
function startOfChild(file: FileFacts, code: Code, spec: Term): readonly Term[] {
  if (spec.kind === 'map') return partOf(spec, 'start').parts;
  const owner = spec.callee?.name === 'child_spec' ? spec.callee.module : undefined;
  if (owner === 'Supervisor' && spec.parts[0]) return startOfChild(file, code, spec.parts[0]);
  const [module, argument = term('list', '')] = owner ? [term('alias', owner), ...spec.parts] : spec.kind === 'tuple' ? spec.parts : [spec];
  if (module?.kind !== 'alias') return [];
  const own = lookUpDefinitionData(file, code, { module: String(module.label), name: 'child_spec', arity: 1 }, termsIn);
  if (!own) return [module, term('atom', 'start_link'), term('list', '', argument)];
  return own.result ? partOf(resolve(file, code, own.result, [argument]), 'start').parts : [];
}
