/** How long a node waits for its jobs and requests when it stops. */

import { roleOf } from '../../../analysis/sources/file-role';
import { definitionOf } from '../../../analysis/values/data-flow';
import { numberOf } from '../../../analysis/values/evaluation/evaluate';
import { collect, type FileFacts, groupBy } from '../../../elixir/facts';
import { type Expr, keywordPair, tupleItems } from '../../../elixir/ir';
import { type DrainKind, drains, endpoint, jobsChild, webServers } from '../../../libraries/web-servers';
import { bitOf, environmentsAt, isInProduction } from '../../../project/environment';
import type { ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

export interface Drain {
  readonly of: DrainKind['of'];
  /** The option, or the library whose default holds. */
  readonly name: string;
  readonly seconds: number;
  /** Absent for a default. */
  readonly place?: Place;
}

/** The longest first. One that is only known at run time is left out. */
export function drainsOf(project: ProjectFacts): readonly Drain[] {
  const inCode = project.code.gather([/shutdown_(?:grace_period|timeout)|[dD]rainer/], settingsIn);
  const production = project.config.filter(isInProduction);
  const found = drains.flatMap(({ of, key, within, byDefault }): readonly Drain[] => {
    const entries = production.filter(({ keys }) => keys.at(-1) === key && (within?.includes(keys.at(-2) ?? '') ?? keys.length === 2));
    const configured = [...groupBy(entries, ({ app, keys }) => `${app} ${keys.join()}`).values()]
      .flatMap((all) => all.slice(-1))
      .map(({ path, range, evaluated }) => ({ path, range, milliseconds: evaluated.kind === 'number' ? evaluated.value : undefined }));
    const set = [...configured, ...inCode.filter((each) => each.key === key)];
    if (set.length > 0)
      return set.flatMap(({ path, range, milliseconds }) =>
        milliseconds === undefined ? [] : { of, name: key, seconds: milliseconds / 1000, place: { path, range } },
      );
    return byDefault && project.dependencies.has(byDefault.package) && runs(project, of) ? [{ of, ...byDefault }] : [];
  });
  return found.sort((a, b) => b.seconds - a.seconds);
}

const runs = ({ children, config, dependencies }: ProjectFacts, of: Drain['of']): boolean =>
  of === 'requests'
    ? dependencies.has(endpoint.package) || webServers.some((server) => children.has(server))
    : children.has(jobsChild) && config.some((entry) => isInProduction(entry) && entry.keys[1] === 'queues' && entry.keys.length > 2);

/** Options that are given where a child is started or a socket is declared. */
function settingsIn(file: FileFacts): readonly (Place & { readonly key: string; readonly milliseconds: number | undefined })[] {
  if (file.path.endsWith('.exs') || roleOf(file.path) !== 'production') return [];
  return collect(file.exprs, (e) =>
    drains.flatMap(({ key, within }) => {
      const options = within ? optionsOf(e, within) : e.kind === 'list' ? e : undefined;
      const pair = options && keywordPair(definitionOf(file, options), key);
      if (!pair || (environmentsAt(file, pair) & bitOf('prod')) === 0) return [];
      return { key, milliseconds: numberOf(file, pair.value), path: file.path, range: pair.range };
    }),
  );
}

/** The value of `name: options` or `{Name, options}`. */
function optionsOf(e: Expr, names: readonly string[]): Expr | undefined {
  const [name, options] = e.kind === 'pair' ? [e.key, e.value] : tupleItems(e);
  return names.includes(name?.kind === 'atom' ? name.value : name?.kind === 'alias' ? name.name : '') ? options : undefined;
}
