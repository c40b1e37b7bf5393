/** Helpers for reading Partisan's configuration. */

import { renamedPartisanKeys } from '../../../libraries/partisan';
import { type ConfigEntry, isDependencyOlderThan, isUnreleased, type ProjectFacts } from '../../../project/project';

/** Returns the setting's value if it is an atom or a module name. */
export const valueName = ({ value }: ConfigEntry): string | undefined =>
  value.kind === 'atom' ? value.value : value.kind === 'alias' ? value.name : undefined;

/** Whether the project uses Partisan 4 or older, or an unreleased version. */
export const isUnsupportedPartisanVersion = (project: ProjectFacts | undefined): boolean =>
  isDependencyOlderThan(project, 'partisan', '5') || isUnreleased(project, 'partisan');

export const isMisnamedManagerKey = ({ app, keys }: ConfigEntry): boolean =>
  app === 'partisan' && keys.length === 1 && renamedPartisanKeys[keys[0] ?? ''] === 'peer_service_manager';
