/** Lists the deployment files that contributed to none of the modelled containers, each with a reason. */
import { directoryOf } from '../../text/paths';
import type { SkippedDeploymentFile } from '../formation/model';
import { isDevOrSamplePath } from '../manifests';
import type { TextFile } from '../text-files';
import { documentsOf, maxYamlLength } from './documents';
import { chartsIn } from './helm';
import { hasRelevantKind } from './kubernetes';
import type { Container } from './workload';

const workloadKind = /^kind: *["']?(?:Deployment|StatefulSet|DaemonSet|Pod|Rollout|HelmRelease)["']? *$/m;

export const describesContainers = ({ kind, text }: TextFile): boolean =>
  kind === 'fly' || kind === 'ecs' || (kind === 'yaml' && (workloadKind.test(text) || /^services:/m.test(text)));

const isOtherFormat = ({ kind, path, text }: TextFile): boolean =>
  kind === 'other' || (kind === 'yaml' && /cloudbuild|(?:^|\/)(?:app|render|deploy)\.ya?ml$/.test(path) && !/^kind:/m.test(text));

/** Whether a deployment file has a syntax error, or template tags that hide its structure. A chart's templates are parsed once rendered. */
export function isUnparsed(file: TextFile, charts: readonly string[]): boolean {
  const { path, text, kind } = file;
  if (kind === 'fly') return file.facts.error !== undefined;
  if (kind !== 'yaml' || charts.some((chart) => path.startsWith(`${chart}templates/`))) return false;
  const isDeployment = describesContainers(file) || hasRelevantKind(text) || /(?:^|\/)(?:kustomization|Chart)\.ya?ml$/.test(path);
  return isDeployment && documentsOf(path, text).error !== undefined;
}

export function skippedDeploymentFiles(files: readonly TextFile[], containers: readonly Container[]): readonly SkippedDeploymentFile[] {
  const used = new Set(
    containers.flatMap(({ place, variables, pod, composeFiles = [] }) => [
      place.path,
      ...composeFiles,
      ...(pod ? [pod.workload.place.path] : []),
      ...[...variables.values()].map((each) => each.place.path),
    ]),
  );
  const charts = chartsIn(new Map(files.map(({ path, text }) => [path, text])));
  const unparsed = new Set(containers.flatMap(({ pod }) => [...(pod?.bundle.unparsed?.keys() ?? [])]));
  const found = files.flatMap((file): SkippedDeploymentFile[] => {
    const { path, text } = file;
    const isForDevelopment = isDevOrSamplePath(path.replace('templates/', ''));
    if (unparsed.has(path) || (!isForDevelopment && isUnparsed(file, charts))) return [{ path, reason: 'unreadable' }];
    if (used.has(path)) return [];
    if (!describesContainers(file)) {
      const isModule = path.endsWith('.tf') && path.includes('/');
      return isOtherFormat(file) ? [{ path: isModule ? `${directoryOf(path).replace(/\/$/, '')}/*.tf` : path, reason: 'format' }] : [];
    }
    if (isForDevelopment) return [{ path, reason: 'name' }];
    return [{ path, reason: text.length > maxYamlLength ? 'unreadable' : 'unmatched' }];
  });
  return [...new Map(found.map((each) => [each.path, each])).values()];
}
