/** Checks that each unregistered singleton of the baseline still runs on exactly one node. */
import type { LookOracle, Problem } from './problem';
import { liveProcesses, nodeOf } from './state';
import { nodesText } from './text';

export const singletonsOracle: LookOracle = ({ baseline, state }) => {
  const processes = [...liveProcesses(state)];
  return [...baseline.singletons].flatMap(([module, { place }]): readonly Problem[] => {
    const pids = processes.flatMap(([pid, process]) => (process.module === module ? [pid] : [])).sort();
    const nodes = [...new Set(pids.map(nodeOf))];
    const about = { subject: module, module, place, nodes };
    // Count nodes, not processes: several processes on one node are assumed to be workers, not duplicates.
    if (nodes.length > 1)
      return [{ ...about, kind: 'runs-twice', key: `runs-twice ${pids}`, details: [`${module} runs on ${nodesText(nodes)}`] }];
    if (pids.length > 0) return [];
    return [{ ...about, kind: 'runs-nowhere', key: `runs-nowhere ${module}`, details: [`${module} runs on no node`] }];
  });
};
