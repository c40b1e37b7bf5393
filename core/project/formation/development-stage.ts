/** Detects Compose services that build a development stage of a Dockerfile whose other stages build the release. */
import { textAt } from '../platforms/documents';
import type { Launch } from './launch';

/** Whether the service has no release to run. A `target` such as `${STAGE:-dev}` counts by its default. */
export function runsDevelopmentStage({ container, image }: Launch): boolean {
  if (!container || !image || image.path !== container.dockerfile) return false;
  const target = textAt(container.service, 'build', 'target')?.replace(/^\$\{\w+:?-(.*)\}$/, '$1');
  const command = [container.entrypoint, container.command].flatMap((each) => each?.words ?? []).join(' ');
  if (/\bbin\/(?:server\b|\w+ (?:start|foreground))/.test(command)) return false;
  return target !== undefined && image.facts.developmentStages?.includes(target.toLowerCase()) === true;
}
