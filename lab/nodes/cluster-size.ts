/** Sets `CLUSTER_SIZE` unless the user has. Netsplit's election and quorum templates read the number of nodes from this variable. */
import type { Project } from './project';
import { request } from './protocol';
import type { Run } from './run';
import { readProjectSourceText } from './shared-stores';
import type { Vm } from './vm';

const putSize = request<{ size: string }, null>('Netsplit.Cluster', 'put_size');

export const clusterSizeOf = (run: Run, nodes: number): string => run.env.CLUSTER_SIZE || String(nodes);

/** Updates `CLUSTER_SIZE` in a running VM when its cluster changes. A value that the user set is kept. */
export const setClusterSize = (run: Run, vm: Vm, nodes: number): Promise<null> => vm.call(putSize, { size: clusterSizeOf(run, nodes) });

/**
 * Notes in the report that the lab set `CLUSTER_SIZE`, if the project mentions it: a pass does not hold for a deployment that lacks the
 * variable.
 */
export function reportClusterSizeDefault(run: Run, project: Project): void {
  if (!run.env.CLUSTER_SIZE && /["']CLUSTER_SIZE["']/.test(readProjectSourceText(project)))
    run.notice('The lab sets CLUSTER_SIZE to the number of nodes in each cluster. Set it in your deployment too.');
}
