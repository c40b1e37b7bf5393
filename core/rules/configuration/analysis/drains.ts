/** Finds the drain timeouts: how long a stopping node waits for its running jobs and requests. */

import { roleOf } from '../../../analysis/sources/file-role';
import { definitionOf } from '../../../analysis/values/data-flow';
import { numberOf } from '../../../analysis/values/evaluation/evaluate';
import { envVariableReadBy } from '../../../analysis/values/evaluation/value';
import { collect, type FileFacts, groupBy } from '../../../elixir/facts';
import { descendants, type Expr, keywordPair, stringValue, tupleItems } from '../../../elixir/ir';
import { lifeline } from '../../../libraries/oban';
import { type DrainKind, drains, endpoint, jobsChild, webServers } from '../../../libraries/web-servers';
import { productionSettingsOf } from '../../../project/config';
import { environmentBit, environmentsAt, isInProduction } from '../../../project/environment';
import type { ConfigEntry, ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

export interface Drain {
  readonly of: DrainKind['of'];
  readonly name: string;
  readonly package: string;
  readonly seconds: number;
  /** Where the timeout is configured. Undefined if it is the library's default. */
  readonly place?: Place;
}

/** Returns the project's drain timeouts, longest first. Skips those that are only known at run time. */
export function drainsOf(project: ProjectFacts): readonly Drain[] {
  const inCode = project.code.gather([/shutdown_(?:grace_period|timeout)|[dD]rainer/], drainSettingsIn);
  const production = productionSettingsOf(project.config);
  const found = drains.flatMap(({ of, name, key, within, byDefault }): readonly Drain[] => {
    const entries = production.filter(({ keys }) => keys.at(-1) === key && (within?.includes(keys.at(-2) ?? '') ?? keys.length === 2));
    const configured = [...groupBy(entries, ({ app, keys }) => `${app} ${keys.join()}`).values()]
      .flatMap((all) => all.slice(-1))
      .map((entry) => ({ path: entry.path, range: entry.range, milliseconds: numericValueOf(project, entry) }));
    const set = [...configured, ...inCode.filter((each) => each.key === key)];
    if (set.length > 0)
      return set.flatMap(({ path, range, milliseconds }) =>
        milliseconds === undefined ? [] : { of, name, package: byDefault.package, seconds: milliseconds / 1000, place: { path, range } },
      );
    return project.dependencies.has(byDefault.package) && runsWorkOfKind(project, of)
      ? [{ of, name, package: byDefault.package, seconds: byDefault.seconds }]
      : [];
  });
  return found.sort((a, b) => b.seconds - a.seconds);
}

/** Whether work interrupted by the drain timeout is retried later. True for jobs if Oban's Lifeline is configured. */
export const isRetried = ({ config }: ProjectFacts, { of }: Drain): boolean =>
  of === 'jobs' &&
  productionSettingsOf(config).some(
    ({ keys, value }) =>
      keys[1] === lifeline.key ||
      (keys.length > 1 && [...descendants(value)].some((e) => e.kind === 'alias' && e.name.endsWith('Lifeline'))),
  );

/** Returns the setting's numeric value. For an environment variable, uses its default unless a deployment file mentions the variable. */
function numericValueOf({ deploymentFiles }: ProjectFacts, { evaluated, value }: ConfigEntry): number | undefined {
  if (evaluated.kind === 'number') return evaluated.value;
  const variable = envVariableReadBy(evaluated);
  if (variable === undefined || deploymentFiles.some(({ text }) => text.includes(variable))) return undefined;
  return [...descendants(value)].map((e) => Number(stringValue(e))).find((number) => number > 0);
}

const runsWorkOfKind = ({ children, config, dependencies }: ProjectFacts, of: Drain['of']): boolean =>
  of === 'requests'
    ? dependencies.has(endpoint.package) || webServers.some((server) => children.has(server))
    : children.has(jobsChild) && config.some((entry) => isInProduction(entry) && entry.keys[1] === 'queues' && entry.keys.length > 2);

/** Returns the drain timeouts that production code passes as options, in a child spec or a socket declaration. */
function drainSettingsIn(file: FileFacts): readonly (Place & { readonly key: string; readonly milliseconds: number | undefined })[] {
  if (file.path.endsWith('.exs') || roleOf(file.path) !== 'production') return [];
  return collect(file.exprs, (e) =>
    drains.flatMap(({ key, within }) => {
      const options = within ? optionsOf(e, within) : e.kind === 'list' ? e : undefined;
      const pair = options && keywordPair(definitionOf(file, options), key);
      if (!pair || (environmentsAt(file, pair) & environmentBit('prod')) === 0) return [];
      return { key, milliseconds: numberOf(file, pair.value), path: file.path, range: pair.range };
    }),
  );
}

/** Returns `options` from `name: options` or `{Name, options}`, if the name is one of `names`. */
function optionsOf(e: Expr, names: readonly string[]): Expr | undefined {
  const [name, options] = e.kind === 'pair' ? [e.key, e.value] : tupleItems(e);
  return names.includes(name?.kind === 'atom' ? name.value : name?.kind === 'alias' ? name.name : '') ? options : undefined;
}
