/** Finds production cookies that are hard-coded in the repository. */

import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { textOf } from '../../../analysis/values/evaluation/value';
import { callsTo, type FileFacts } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import { environmentsOfPath, runsInProduction } from '../../../project/environment';
import { nodesOf } from '../../../project/formation/formation';
import { isDevOrSamplePath } from '../../../project/manifests';
import { readMix } from '../../../project/mix';
import type { ProjectFacts } from '../../../project/project';
import { isInteractive } from '../../../project/usage/remote';
import type { Place } from '../../../text/positions';

/** `setter` is absent for a cookie in a deployment file, or under `releases:` in `mix.exs`. */
export type Cookie = Place & { readonly value: string; readonly setter?: { readonly file: FileFacts; readonly call: Call } };

export const cookieSetters = ['Node.set_cookie', ':erlang.set_cookie'];

/** Whether the file is for tests, is in a `dev/` directory, or is an example config. */
export const isDevOrExampleConfig = (path: string): boolean =>
  environmentsOfPath(path) === 2 || /(?:^|\/)dev\/|(?:^|[/._-])(?:example|sample)[._-][^/]*\.exs$/.test(path);

export const cookiesInManifests = (project: ProjectFacts): readonly Cookie[] =>
  project.release.flatMap(({ name, value, path, valueRange: range }) => {
    const isCookie = name === '-setcookie' || name === 'RELEASE_COOKIE';
    return range && isCookie && isLiteralCookie(value) && !isDevOrSamplePath(path) && !isDistributionOff(project)
      ? { path, range, value }
      : [];
  });

/** Whether the value is a literal cookie rather than a variable or a template. */
const isLiteralCookie = (value: string): boolean => /^[\w.,:;!?@#%^&*()+=~/-]+$/.test(value) && value !== 'nocookie';

export function cookiesInCode(file: FileFacts, project: ProjectFacts | undefined): readonly Cookie[] {
  const { path } = file;
  if (/(?:^|\/)mix\.exs$/.test(path)) {
    const mix = readMix(file);
    // Unlike other releases, Nerves firmware boots without distribution.
    if (mix?.dependencies.some(({ name }) => name === 'nerves') && !(project && showsDistribution(project))) return [];
    if (project && isDistributionOff(project)) return [];
    return mix?.cookies.map((cookie) => ({ ...cookie, path })) ?? [];
  }
  // Skip scripts outside `config/`: they are run manually, mostly as experiments.
  if (path.endsWith('.exs') && !/(?:^|\/)config\//.test(path)) return [];
  return callsTo(file, cookieSetters).flatMap((call) => {
    const cookie = call.args.at(-1);
    const value = cookie && textOf(evaluate(file, cookie));
    if (!cookie || value === undefined || value === 'nocookie' || !runsInProduction(file, call) || isInteractive(file, call)) return [];
    return { path, range: cookie.range, value, setter: { file, call } };
  });
}

const distributionModesOf = ({ release }: ProjectFacts): readonly string[] =>
  release.flatMap(({ name, value, path }) => (name === 'RELEASE_DISTRIBUTION' && !isDevOrSamplePath(path) ? value : []));

/** Whether the release never starts distribution, so that its cookie opens nothing. */
function isDistributionOff(project: ProjectFacts): boolean {
  const modes = distributionModesOf(project);
  if (modes.length === 0 || modes.some((mode) => mode !== 'none') || showsDistribution(project)) return false;
  // A container that sets no mode starts distribution.
  return nodesOf(project).every(({ distribution }) => distribution.value === 'none');
}

/** Whether the release runs without distribution in some deployment, or by default. */
export const mayRunWithoutDistribution = (project: ProjectFacts): boolean =>
  distributionModesOf(project).some((mode) => /\bnone\b/.test(mode)) && !namesNode(project);

/** Whether the project names its node or shows signs of clustering. */
const showsDistribution = (project: ProjectFacts): boolean => project.hasSigns || namesNode(project);

function namesNode(project: ProjectFacts): boolean {
  if (project.release.some(({ name }) => name === '-name' || name === '-sname')) return true;
  return ['Node.start', ':net_kernel.start'].some((start) => project.code.callsTo(start).length > 0);
}

/** Returns where `value` follows the word "cookie" outside comments, including defaults, scripts and ConfigMaps. */
export function mentionsOf(value: string, project: ProjectFacts): readonly Place[] {
  const literal = value.replace(/\W/g, '\\$&');
  const pattern = new RegExp(`#.*|cookie.{0,80}?(?:\\s+value:.{1,4})?(?<![a-z\\d_])(${literal})(?![\\w@-])`, 'gi');
  const files = [...project.deploymentFiles.filter(({ path }) => !isDevOrSamplePath(path)), ...project.code.filesWith([/cookie/i, value])];
  return files.flatMap(({ path }) =>
    [...(isDevOrExampleConfig(path) ? '' : (project.textOf(path) ?? '')).matchAll(pattern)].flatMap(({ 0: whole, 1: found, index }) =>
      found === value ? { path, range: { start: index + whole.length - value.length, end: index + whole.length } } : [],
    ),
  );
}
