/** What the settings of Partisan say. */

import { renamedPartisanKeys } from '../../../libraries/partisan';
import { type ConfigEntry, isBefore, isUnreleased, type ProjectFacts } from '../../../project/project';

/** The atom or module that is the value. */
export const valueName = ({ value }: ConfigEntry): string | undefined =>
  value.kind === 'atom' ? value.value : value.kind === 'alias' ? value.name : undefined;

/** Partisan 4 or older, or what no version describes. */
export const isOtherVersion = (project: ProjectFacts | undefined): boolean =>
  isBefore(project, 'partisan', '5') || isUnreleased(project, 'partisan');

export const isMisnamedManager = ({ app, keys }: ConfigEntry): boolean =>
  app === 'partisan' && keys.length === 1 && renamedPartisanKeys[keys[0] ?? ''] === 'peer_service_manager';
