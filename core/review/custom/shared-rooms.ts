/** Finds the servers that a cluster registry runs once among the connected nodes. */

import { clusterRegistriesOf } from '../../analysis/nodes/cluster-registry';
import { namedServersOf } from '../../analysis/servers/process-names';
import type { Code } from '../../analysis/summaries/project-code';
import { singleHolderLibraries } from '../../libraries/kinds';
import type { PartKind } from '../../libraries/part';
import { backtickedName } from '../../text/markdown';
import type { CustomComponent } from './component';

export const sharedRoom: PartKind = {
  id: 'cluster-registry',
  heading: 'Processes in a cluster registry',
  purpose: 'one holder',
  consistency: 'one-per-side',
  partition: {
    majority: 'Waits until the silent nodes are considered down. It can then start a new process for a key of the other side.',
    minority: 'The same, so a key can run on both sides.',
    heal: 'The younger of two copies is stopped, and its state is lost.',
  },
  glance: ['Waits, then can start a key', 'Can start the same key', 'The younger copy is stopped'],
  needs: ['State that may be lost, or is reloaded from a database: a node that stops takes its processes with it.'],
  alternatives: singleHolderLibraries,
  rules: /^room-assumes-one-node$/,
};

export const sharedRoomsOf = (code: Code): readonly CustomComponent[] =>
  (clusterRegistriesOf(code).length > 0 ? namedServersOf(code) : [])
    .filter(({ name }) => name.isShared)
    .map(({ server: { module, path, range } }) => ({ kind: sharedRoom, name: backtickedName(module), path, range }));
