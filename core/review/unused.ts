/** Detects components that are unused in production. A component counts as used unless the files show otherwise. */

import { roleOf } from '../analysis/sources/file-role';
import { lastPart } from '../analysis/sources/project-sources';
import { type Code, nameSegmentsOf } from '../analysis/summaries/project-code';
import { ancestorsOf, type FileFacts, functionClauseOf, moduleOf, parentOf } from '../elixir/facts';
import { type Alias, type Call, type Expr, isAtom, keywordValue } from '../elixir/ir';
import { splitName } from '../libraries/functions';
import { childrenIn } from '../project/children';
import { isApplication } from '../project/evidence';
import type { Part } from '../project/parts';
import { exclusionOf } from '../project/production';
import type { ProjectFacts } from '../project/project';
import { startsIn } from '../project/sites';
import { contains, type Place } from '../text/positions';
import type { AnalysedProject } from './analysed-project';

export const unusedTexts = {
  'only started': 'Started, but no use found',
  'not started': 'Defined, but no start found',
  'no caller': 'No other code names its module',
  'not in production': 'Only in development or tests',
} as const;

export type UnusedReason = keyof typeof unusedTexts;

/**
 * Returns why the code appears unused (excluded from production, or in a module that nothing names), or undefined if it may run. A `use` of
 * `library` is not taken as a sign that a framework calls the module.
 */
export function whyCodeIsUnused(place: Place, { project, dependency }: AnalysedProject, library?: string): UnusedReason | undefined {
  if (exclusionOf(project.code, project, place)) return 'not in production';
  // Skip the caller check for libraries and path dependencies, whose callers are in other projects.
  return dependency === undefined && isApplication(project) && isInUnreferencedModule(place, project, library) ? 'no caller' : undefined;
}

/**
 * Matches behaviours whose modules run only if code refers to them. With any other `use` or behaviour, a framework may discover the module.
 */
const plainOtpBehaviours = /^(?:GenServer|Agent|Task|(?:Dynamic)?Supervisor|:gen_server|:gen_statem)$/;

function isInUnreferencedModule({ path, range }: Place, { code, deploymentFiles }: ProjectFacts, library: string | undefined): boolean {
  const module = code
    .gatherIn(path, modulesIn)
    .filter((each) => contains(each.range, range))
    .at(-1);
  if (!module?.isPlain || roleOf(path) !== 'production' || module.adopts.some((used) => used !== library && !plainOtpBehaviours.test(used)))
    return false;
  return !code.isNamedElsewhere(module.name) && !deploymentFiles.some(({ text }) => text.includes(module.name));
}

const modulesIn = (file: FileFacts) =>
  file.modules.map(({ name, range, uses, behaviours, attributes }) => ({
    name,
    range,
    adopts: [...uses.map(({ module }) => module), ...behaviours],
    isPlain: !file.broken && file.text.startsWith('defmodule', range.start) && !attributes.has('on_load'),
  }));

/** Whether a part only sets up a registry, supervisor or store that no code of the projects uses. */
export function isOnlyStarted(part: Part, own: AnalysedProject, readings: readonly AnalysedProject[]): boolean {
  const { trace, given, within, path, range } = part;
  if (!trace.isSetup || !isApplication((readings[0] ?? own).project)) return false;
  const library = trace.child ?? trace.use ?? splitName(part.what).module;
  const codes = readings.map(({ project }) => project.code);
  const isUsed = (name: string): boolean => codes.some((code) => refersTo(code, name));
  const [name] = given.name?.constants ?? [];
  const isCallbackModule = own.project.code.moduleNamed(within)?.uses.some(({ module }) => module === library);
  if ((name !== undefined && isUsed(name)) || (isCallbackModule && isUsed(within))) return false;
  if (!isUsed(library)) return true;
  // The library is used, but perhaps for another instance. A named child that nothing refers to is unused, unless the code computes names.
  const isChild = own.project.children.get(library)?.some((child) => child.path === path && contains(child.range, range)) ?? false;
  return (
    name !== undefined && isChild && !codes.some((code) => code.filesWith([dynamicNamePattern, ...nameSegmentsOf(library)]).length > 0)
  );
}

/**
 * Whether the project is an application in which no child list and no other production file names the part's module. Config files do not
 * count.
 */
export function isNeverStarted({ within, path }: Part, readings: readonly AnalysedProject[]): boolean {
  const isNamed = ({ project }: AnalysedProject): boolean =>
    project.children.has(within) ||
    project.code
      .gather([lastPart(within)], referencesIn)
      .some((file) => file.path !== path && roleOf(file.path) === 'production' && (file.names.has(within) || file.unread.includes(within)));
  return readings.slice(0, 1).every(({ project }) => isApplication(project)) && !readings.some(isNamed);
}

const dynamicNamePattern = /Module\.(?:safe_)?concat|to_(?:existing_)?atom|:"[^"#\n]{0,200}#\{|which_children/;

function refersTo(code: Code, name: string): boolean {
  const word = lastPart(name).replace(/^:/, '');
  return code.gather([word], referencesIn).some(({ names, unread }) => names.has(name) || unread.includes(word));
}

/** Whether a call only starts a process or configures it, for example with its peers. */
const isSetup = ({ module = '', name }: Call): boolean =>
  /^(?:start_link|child_spec|init|set_neighbours|add_node_to_scopes|set_event_handler)$/.test(name) ||
  (module.endsWith('.Cluster') && /^(?:set_)?members$/.test(name));

/**
 * Returns the modules and atoms that a file refers to, other than to start or configure them. `unread` is the text of `quote` blocks, or
 * the whole file if it has syntax errors.
 */
function referencesIn(file: FileFacts) {
  const children = new Set(childrenIn(file).map(({ range }) => range.start));
  // Keep only real starts: `{Registry, key}` in a via tuple has the same shape as a child spec.
  const starts = startsIn(file).filter(
    ({ whole, options }) => whole.kind === 'call' || children.has(whole.range.start) || keywordValue(options, 'name'),
  );
  const specifications = new Set(starts.map(({ whole }) => whole));
  const receivers = file.exprs.flatMap((e) => (e.kind === 'call' && e.module !== undefined && !e.local ? e.callee.start : []));
  const heads = new Set([...children, ...receivers, ...starts.map(({ at }) => at.start)]);
  const isInSetup = (e: Expr): boolean => {
    const holder = parentOf(file, e);
    if (holder?.kind === 'call') return holder.name === 'config' || (holder.args[0] === e && isSetup(holder));
    if (holder?.kind === 'tuple') return functionClauseOf(file, e)?.def.name === 'members' && functionClauseOf(file, e)?.def.arity === 0;
    if (holder?.kind !== 'pair' || !(isAtom(holder.key, 'name') || isAtom(holder.key, 'id'))) return false;
    const owner = [...ancestorsOf(file, holder)].find(({ kind }) => kind !== 'list');
    return owner !== undefined && specifications.has(owner);
  };
  const isAdopted = (e: Alias): boolean =>
    moduleOf(file, e)?.uses.some(({ module, range }) => module === e.name && contains(range, e.range)) ?? false;
  const names = file.exprs.flatMap((e) => {
    if (e.kind === 'call') return e.module === undefined || e.local || isSetup(e) ? [] : e.module;
    if (e.kind === 'capture') return e.module ?? [];
    if ((e.kind !== 'alias' && e.kind !== 'atom') || heads.has(e.range.start) || isInSetup(e)) return [];
    if (e.kind === 'alias') return isAdopted(e) ? [] : e.name;
    return file.path.endsWith('mix.exs') ? [] : `:${e.value}`;
  });
  const quoted = file.exprs.flatMap(({ kind, range }) => (kind === 'quote' ? file.text.slice(range.start, range.end) : []));
  return [{ path: file.path, names: new Set(names) as ReadonlySet<string>, unread: file.broken ? file.text : quoted.join('\n') }];
}
