/** Lists the deployment files that contributed to none of the modelled containers, each with a reason. */
import { directoryOf } from '../../text/paths';
import type { SkippedDeploymentFile } from '../formation/model';
import { isDevOrSamplePath } from '../manifests';
import type { TextFile } from '../text-files';
import { documentsOf, maxYamlLength } from './documents';
import type { Container } from './workload';

const workloadKind = /^kind: *["']?(?:Deployment|StatefulSet|DaemonSet|Pod|Rollout|HelmRelease)["']? *$/m;

export const describesContainers = ({ kind, text }: TextFile): boolean =>
  kind === 'fly' || kind === 'ecs' || (kind === 'yaml' && (workloadKind.test(text) || /^services:/m.test(text)));

const isOtherFormat = ({ kind, path, text }: TextFile): boolean =>
  kind === 'other' || (kind === 'yaml' && /cloudbuild|(?:^|\/)(?:app|render|deploy)\.ya?ml$/.test(path) && !/^kind:/m.test(text));

export function skippedDeploymentFiles(files: readonly TextFile[], containers: readonly Container[]): readonly SkippedDeploymentFile[] {
  const used = new Set(
    containers.flatMap(({ place, variables, pod }) => [
      place.path,
      ...(pod ? [pod.workload.place.path] : []),
      ...[...variables.values()].map((each) => each.place.path),
    ]),
  );
  const found = files.flatMap((file): SkippedDeploymentFile[] => {
    const { path, text, kind, facts } = file;
    if (used.has(path)) return [];
    if (!describesContainers(file)) {
      const isModule = path.endsWith('.tf') && path.includes('/');
      return isOtherFormat(file) ? [{ path: isModule ? `${directoryOf(path).replace(/\/$/, '')}/*.tf` : path, reason: 'format' }] : [];
    }
    if (isDevOrSamplePath(path.replace('templates/', ''))) return [{ path, reason: 'name' }];
    const isBroken = kind === 'fly' ? facts.error : text.length > maxYamlLength || (!text.includes('{{') && documentsOf(path, text).error);
    return [{ path, reason: isBroken ? 'unreadable' : 'unmatched' }];
  });
  return [...new Map(found.map((each) => [each.path, each])).values()];
}
