/** Finds the files that override a Helm chart's `values.yaml`, inside the chart or elsewhere in the repository. */
import { directoryOf } from '../../text/paths';
import { isDevOrSamplePath } from '../manifests';
import { documentsOf, entriesAt, itemsAt, textAt } from './documents';
import { deploymentEnvironmentOfPath, type TextsByPath } from './workload';

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[a-z\d]+/g) ?? [];

/** Words of a path that say nothing about which chart a file is for. */
const neutralWord = /^(?:values|ya?ml|envs?|environments?|helm|charts?|deploy|deployments?|k8s|kubernetes|config|overrides|infra|ops)$/;

const rootOf = (files: TextsByPath, path: string) => documentsOf(path, files.get(path) ?? '').roots[0];

/** Whether the chart knows most of the keys of the file at `path`. */
function hasKeysOfChart(files: TextsByPath, chart: string, path: string): boolean {
  const templates = [...files].flatMap(([file, text]) => (file.startsWith(`${chart}templates/`) ? text : []));
  const defaults = rootOf(files, `${chart}values.yaml`)?.entries;
  const keys = entriesAt(rootOf(files, path)).map(([key]) => key);
  const subcharts = itemsAt(rootOf(files, `${chart}Chart.yaml`), 'dependencies').map(
    (each) => textAt(each, 'alias') ?? textAt(each, 'name'),
  );
  const known = keys.filter(
    (key) => ['global', ...subcharts].includes(key) || defaults?.has(key) || templates.some((text) => text.includes(`.Values.${key}`)),
  );
  return known.length * 2 > keys.length;
}

/** `path` is relative to the chart. */
function environmentInChart(files: TextsByPath, chart: string, path: string): string | undefined {
  if (/^(?:templates|charts|crds)\//.test(path)) return undefined;
  // Any other folder may be for another program, such as `redis/values-prod.yaml`. Below `envs/`, the keys tell.
  const isNeutral = wordsOf(directoryOf(path)).every((word) => neutralWord.test(word) || deploymentEnvironmentOfPath(word));
  const isEnvironmentFolder = /^(?:envs?|environments|values)\//.test(path);
  if (!isNeutral && !(isEnvironmentFolder && hasKeysOfChart(files, chart, chart + path))) return undefined;
  const match =
    /^(?:.*\/)?values[-._/]([\w.-]+)\.ya?ml$|^(?:.*\/)?([\w.-]+)[-._/]values\.ya?ml$|^(?:envs?|environments)\/([\w.-]+)\.ya?ml$/.exec(path);
  return match?.slice(1).find(Boolean);
}

/** A file outside the chart may be for another one, such as `redis/values-prod.yaml`. So its path and its keys must both fit. */
function environmentOutsideChart(files: TextsByPath, chart: string, path: string): string | undefined {
  const environment = deploymentEnvironmentOfPath(path);
  if (!environment || !/values|(?:^|\/)(?:envs?|environments|helm)\//.test(path)) return undefined;
  const own = wordsOf(`${chart} ${textAt(rootOf(files, `${chart}Chart.yaml`), 'name') ?? ''}`);
  if (!wordsOf(path).every((word) => own.includes(word) || neutralWord.test(word) || deploymentEnvironmentOfPath(word))) return undefined;
  return hasKeysOfChart(files, chart, path) ? environment : undefined;
}

/** Returns the environment of each values file of `chart`, by path. `charts` has the directories of all charts. */
export function valuesFilesOf(files: TextsByPath, chart: string, charts: readonly string[]): ReadonlyMap<string, string> {
  const others = charts.filter((other) => !chart.startsWith(other));
  return new Map(
    [...files.keys()].flatMap((path) => {
      const isInside = path.startsWith(chart) && !path.slice(chart.length).startsWith('../');
      const rest = isInside ? path.slice(chart.length) : path;
      if (!/\.ya?ml$/.test(path) || isDevOrSamplePath(rest) || others.some((other) => path.startsWith(other))) return [];
      const environment = isInside ? environmentInChart(files, chart, rest) : environmentOutsideChart(files, chart, path);
      return environment === undefined ? [] : [[path, environment] as const];
    }),
  );
}
