/** Finds the files that override a Helm chart's `values.yaml`, inside the chart or elsewhere in the repository. */
import { directoryOf } from '../../text/paths';
import { isDevOrSamplePath } from '../manifests';
import { documentsOf, entriesAt, textAt } from './documents';
import { deploymentEnvironmentOfPath, type TextsByPath } from './workload';

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[a-z\d]+/g) ?? [];

/** Words of a path that say nothing about which chart a file is for. */
const neutralWord = /^(?:values|ya?ml|envs?|environments?|helm|charts?|deploy|deployments?|k8s|kubernetes|config|overrides|infra|ops)$/;

const rootOf = (files: TextsByPath, path: string) => documentsOf(path, files.get(path) ?? '').roots[0];

/** Returns the share of the top-level keys of the file at `path` that the chart knows, from 0 to 1. */
function knownShareOf(files: TextsByPath, chart: string, path: string): number {
  const templates = [...files].flatMap(([file, text]) => (file.startsWith(`${chart}templates/`) ? text : []));
  const defaults = rootOf(files, `${chart}values.yaml`)?.entries;
  const keys = entriesAt(rootOf(files, path)).map(([key]) => key);
  const known = keys.filter((key) => defaults?.has(key) || templates.some((text) => text.includes(`.Values.${key}`)));
  return known.length / Math.max(keys.length, 1);
}

/** Whether a file below `envs/` is a whole deployment of the chart. In a subfolder, it may be a layer or for another program. */
function isDeploymentBelowEnvs(files: TextsByPath, chart: string, path: string): boolean {
  const [top = '', environment, ...below] = directoryOf(path).split('/');
  if (!/^(?:envs?|environments|values)$/.test(top)) return false;
  const share = knownShareOf(files, chart, chart + path);
  if (below.length === 0) return share > 0.5;
  const layers = [`${environment}/values`, environment].map((stem) => `${chart}${top}/${stem}`);
  return share === 1 && !layers.some((stem) => files.has(`${stem}.yaml`) || files.has(`${stem}.yml`));
}

/** `path` is relative to the chart. */
function environmentInChart(files: TextsByPath, chart: string, path: string): string | undefined {
  if (/^(?:templates|charts|crds)\//.test(path)) return undefined;
  // Any other folder may be for another program, such as `redis/values-prod.yaml`.
  const isNeutral = wordsOf(directoryOf(path)).every((word) => neutralWord.test(word) || deploymentEnvironmentOfPath(word));
  if (!isNeutral && !isDeploymentBelowEnvs(files, chart, path)) return undefined;
  const match =
    /^(?:.*\/)?values[-._/]([\w.-]+)\.ya?ml$|^(?:.*\/)?([\w.-]+)[-._/]values\.ya?ml$|^(?:envs?|environments)\/([\w.-]+)\.ya?ml$/.exec(path);
  const name = match?.slice(1).find(Boolean);
  const stage = isNeutral || deploymentEnvironmentOfPath(name ?? '') ? undefined : deploymentEnvironmentOfPath(path);
  return name && stage ? `${stage}-${name}` : name;
}

/** A file outside the chart may be for another one, such as `redis/values-prod.yaml`. So its path and its keys must both fit. */
function environmentOutsideChart(files: TextsByPath, chart: string, path: string): string | undefined {
  const environment = deploymentEnvironmentOfPath(path);
  if (!environment || !/values|(?:^|\/)(?:envs?|environments|helm)\//.test(path)) return undefined;
  const own = wordsOf(`${chart} ${textAt(rootOf(files, `${chart}Chart.yaml`), 'name') ?? ''}`);
  if (!wordsOf(path).every((word) => own.includes(word) || neutralWord.test(word) || deploymentEnvironmentOfPath(word))) return undefined;
  return knownShareOf(files, chart, path) > 0.5 ? environment : undefined;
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
