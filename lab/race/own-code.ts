/** Finds which of the application's functions write to the database, and which ones a user-written scenario runs. */
import type { Place } from '../history/place';
import type { Run } from '../history/race';
import { type NoArgument, request } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';
import type { ApplicationCode, Scenario } from './scenario';

/** A public function of the application. */
export interface PublicFunction extends Place {
  /** The qualified name without arity: `Shop.buy`. */
  readonly name: string;
  /** `null` for an Ash action. */
  readonly arity: number | null;
  /**
   * Whether the function writes, itself or through private functions: through a Repo, raw SQL or, in a project without a Repo, to shared
   * memory.
   */
  readonly writes: boolean;
}

const listPublicFunctions = request<
  NoArgument,
  { modules: readonly string[]; functions: readonly PublicFunction[]; macroModules: readonly string[] }
>('Netsplit.Record', 'code');

export async function listModulesAndWriters(node: Pick<Vm, 'call'>): Promise<ApplicationCode> {
  const { functions, ...code } = await node.call(listPublicFunctions, {});
  return { ...code, writers: listInSourceOrder(functions.filter(({ writes }) => writes)) };
}

/** Formats a function as `Shop.buy/2`, or an Ash action as `Shop.Item.sell`. */
export const withArity = (name: string, arity: number | null): string => (arity === null ? name : `${name}/${arity}`);

export const isAshAction = (name: string): boolean => /\.\w+[?!]?$/.test(name);

/** Sorts functions by file and line. A function with default arguments is listed once, with its highest arity. */
export function listInSourceOrder(functions: readonly PublicFunction[]): ApplicationCode['writers'] {
  const byArity = [...functions].sort((x, y) => (x.arity ?? 0) - (y.arity ?? 0));
  return [...new Map(byArity.map((found) => [`${found.name} ${found.line}`, found])).values()]
    .map(({ name, arity, path, line }) => ({ name: withArity(name, arity), path, line }))
    .sort((x, y) => (x.path === y.path ? x.line - y.line : x.path < y.path ? -1 : 1));
}

const moduleOf = (name: string) => /^(:?[\w.]+)\.[^.]+$/.exec(name)?.[1] ?? '';

/** Returns the functions of `modules` that are on the steps' stacks. */
export function functionsIn({ steps }: Run, modules: ReadonlySet<string>): readonly string[] {
  return steps.flatMap(({ stack }) => stack.map((frame) => frame.function)).filter((name) => modules.has(moduleOf(name)));
}

/**
 * Resolves the function that a scenario calls directly, which a tail call would hide from stack traces. `name` is as written, so it may
 * start with an alias.
 */
export function resolveCalledFunction(name: string, scenario: Scenario, modules: ReadonlySet<string>): readonly string[] {
  const written = moduleOf(name);
  const full = resolveModule(written, scenario, modules);
  return full === undefined ? [] : [full + name.slice(written.length)];
}

/** Whether the scenario's calls, or the code before them in its file, name one of `modules`. */
export function namesAnyOf(scenario: Scenario, modules: ReadonlySet<string>): boolean {
  // A comment names no module, and neither does the prefix of `alias ShopWeb.{A, B}`.
  const code = [scenario.prelude, scenario.a, scenario.b].map((part) => part?.text?.replace(/#(?!\{).*|\b[A-Z][\w.]{0,200}\{/g, ' ') ?? '');
  const written = code.flatMap((text) => text.match(/\b[A-Z]\w*(?:\.[A-Z]\w*)*/g) ?? []);
  return written.some((name) => resolveModule(name, scenario, modules) !== undefined);
}

function resolveModule(written: string, { prelude }: Scenario, modules: ReadonlySet<string>): string | undefined {
  if (modules.has(written)) return written;
  const [alias = ''] = written.split('.');
  if (alias === '' || !new RegExp(`\\balias\\s[\\w\\s.,{]*?[.{,\\s]${alias}(?![\\w.])`).test(prelude?.text ?? '')) return undefined;
  return [...modules].find((module) => module.endsWith(`.${written}`) && prelude?.text.includes(module.slice(0, -written.length)));
}
