/** Finds where the servers of a registry are started, and accepts only children of a `DynamicSupervisor`. */

import { type CallSite, callSiteOf, placeOf } from '../../../../analysis/calls/call-graph';
import { startsOf } from '../../../../analysis/servers/server-calls';
import type { Server } from '../../../../analysis/servers/servers';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { definitionOf } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { usesOfValue } from '../../../../analysis/values/result-branches';
import { ancestorsOf, callsTo, type FileFacts, functionClauseOf } from '../../../../elixir/facts';
import { type Call, calledName, type Expr, hasPart, isAtom, keywordValue, tagOf, tupleItems } from '../../../../elixir/ir';
import type { ProjectFacts } from '../../../../project/project';
import { contains } from '../../../../text/positions';
import { type At, callAt, Obstacle } from './obstacle';

/** A call of `DynamicSupervisor.start_child/2`. */
export interface Start extends At<Call> {
  readonly module: string;
  readonly supervisor: string;
  /** `{module, argument}`, `module.child_spec(argument)` or a map. */
  readonly spec: Expr;
  readonly site: CallSite;
}

export function startsOfServer({ code, children }: ProjectFacts, server: Server): readonly Start[] {
  const { module } = server;
  const files = code.filesNaming(module).flatMap(({ path }) => (roleOf(path) === 'production' && code.factsAt(path)) || []);
  const starts = files.flatMap((file) => callsTo(file, ['DynamicSupervisor.start_child/2']).flatMap((e) => startAt({ file, e }, module)));
  const isKnown = ({ path, range }: { path: string; range: Expr['range'] }): boolean =>
    starts.some(({ file, e, spec }) => file.path === path && [e, spec].some((each) => contains(each.range, range)));
  const others = [
    ...(children.get(module) ?? []).filter(({ path, supervisor }) => roleOf(path) !== 'test' && supervisor !== module),
    ...code.callsTo(`${module}.start_link`).filter(({ path }) => roleOf(path) === 'production'),
    ...files.flatMap((file) => file.exprs.flatMap((e) => (mayBeChildSpec(file, e, module) ? { path: file.path, range: e.range } : []))),
    ...startsOf(code, module, 0).flatMap((site) => (isOfOtherChild(code, site, server) ? [] : placeOf(site))),
  ];
  const other = others.find((place) => !isKnown(place)) ?? (starts.length === 0 ? server : undefined);
  if (other) throw new Obstacle(other, `This starts \`${module}\` in another way than as a plain child of a \`DynamicSupervisor\`.`);
  return starts;
}

export function moduleOfSpec(file: FileFacts, spec: Expr): string | undefined {
  if (spec.kind === 'call') return spec.name === 'child_spec' && spec.args.length === 1 ? spec.module : undefined;
  const [module, name] = spec.kind === 'map' ? tupleItems(keywordValue(spec, 'start'), 3) : tupleItems(spec, 2);
  return spec.kind !== 'map' || (!spec.base && isAtom(name, 'start_link')) ? constantOf(file, module) : undefined;
}

function startAt(at: At<Call>, module: string): readonly Start[] {
  const { file, e } = at;
  const spec = definitionOf(file, e.args[1] as Expr);
  const site = callSiteOf(file, e);
  if (!site || moduleOfSpec(file, spec) !== module) return [];
  const supervisor = constantOf(file, e.args[0]);
  if (supervisor === undefined) throw new Obstacle(at, 'The supervisor has no constant name, so another node cannot address it.');
  return [{ ...at, module, supervisor, spec, site }];
}

/** Whether a result of `startsOf` is no start of the server: it is the body of its `start_link`, or starts another module. */
function isOfOtherChild(code: Code, site: CallSite, server: Server): boolean {
  const { file, e: call } = callAt(code, site) ?? {};
  if (!file || !call) return false;
  if (call.name === 'start_child') {
    const module = call.args[1] && moduleOfSpec(file, definitionOf(file, call.args[1]));
    return module !== undefined && module !== server.module;
  }
  const isOwn = site.function.module === server.module && site.function.name === 'start_link';
  if (isOwn && usesOfValue(file, call).some(({ kind }) => kind !== 'returned'))
    throw new Obstacle({ file, e: call }, '`start_link` handles the result itself, which may now be a pid of another node.');
  return isOwn;
}

/** `{module, term}` is also a usual key or message. */
function mayBeChildSpec(file: FileFacts, e: Expr, module: string): boolean {
  const [first, second, third] = tupleItems(e);
  if (!second || (third && !isAtom(second, 'start_link')) || constantOf(file, first) !== module) return false;
  const def = functionClauseOf(file, e)?.def;
  if (def?.name === 'child_spec' && def.module.name === module) return false;
  const above = [...ancestorsOf(file, e)];
  const isArgument = above[0]?.kind === 'call' && !/start|child|init/.test(above[0].name);
  const isInNameOrPattern = (each: Expr): boolean =>
    tagOf(each) === 'via' ||
    calledName(each) === 'Registry.lookup' ||
    (each.kind === 'clause' && each.patterns.some((pattern) => hasPart(pattern, (part) => part === e)));
  return !isArgument && !above.some(isInNameOrPattern);
}
