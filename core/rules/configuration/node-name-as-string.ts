import { optionsIn } from '../../analysis/values/evaluation/evaluate';
import { listGivenTo } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, calledName, type Expr, isAtom } from '../../elixir/ir';
import { byHosts } from '../../libraries/libcluster';
import { changeConfig, schemaFunctions } from '../../libraries/mnesia';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isTopologyUnused, topologiesIn } from '../../project/topologies';
import { contains } from '../../text/positions';
import { type NodeNameShape, stringOriginOf } from './analysis/string-names';
import { atomSuggestions } from './edits/node-atoms';

const qualifiedNames = (module: string, names: string): readonly string[] => names.split(' ').map((name) => `${module}.${name}`);

/** Functions whose first argument is a single node name. */
const singleNodeFunctions = [
  ...qualifiedNames('Node', 'connect disconnect ping monitor start spawn spawn_link spawn_monitor'),
  ...qualifiedNames(':net_kernel', 'connect_node hidden_connect_node'),
  ...qualifiedNames(':rpc', 'call block_call cast async_call'),
  ...qualifiedNames(':erpc', 'call cast send_request'),
  ':net_adm.ping',
];
const nodeListFunctions = [
  ...qualifiedNames(':rpc', 'multicall/5'),
  ...qualifiedNames(':erpc', 'multicall multicast'),
  ...qualifiedNames('GenServer', 'multi_call/4 abcast/3'),
  ...schemaFunctions,
];
const functionsTakingNodeNames = [...singleNodeFunctions, ...nodeListFunctions, ':rpc.multicall/4', 'GenServer.multi_call/3', changeConfig];

export default {
  id: 'node-name-as-string',
  summary: 'A node name is a string where an atom is required.',
  category: 'correctness',
  severity: 'error',
  hasSuggestions: true,
  whyNoEdit: 'The edit cannot convert these names without changing other code.',
  triggers: { calls: functionsTakingNodeNames, words: ['Epmd'] },

  *check(file, { project }) {
    for (const { e, names = e, shape, by } of [...hostsIn(file, project), ...nodeNameArgumentsIn(file)]) {
      const strings = stringOriginOf(file, names, shape, project);
      const { source } = strings;
      if (!source) continue;
      const isHere = source.path === file.path && contains(e.range, source.range);
      yield {
        range: e.range,
        message: `Node name as a string: ${by} takes only atoms and fails on this, so the node is never reached. Convert it to an atom.`,
        ...(!isHere && { related: [{ message: 'The string comes from here.', ...source }] }),
        ...offering(() => atomSuggestions(file, e, shape, strings)),
      };
    }
  },
} satisfies Rule;

interface NodeNameArgument {
  readonly e: Expr;
  /** If `e` is a function capture, the list whose items it is called with. */
  readonly names?: Expr;
  readonly shape: NodeNameShape;
  readonly by: string;
}

function hostsIn(file: FileFacts, project: ProjectFacts | undefined): readonly NodeNameArgument[] {
  return topologiesIn(file).flatMap((topology): readonly NodeNameArgument[] => {
    const e = byHosts.test(topology.strategyName ?? '') ? optionsIn(file, topology.config?.value).get('hosts') : undefined;
    if (!e || topology.connect || isTopologyUnused(file, topology, project)) return [];
    // The application may convert the hosts to atoms before it starts libcluster.
    const isConverted = project?.code.filesWith([/:hosts\b/, /to_(?:existing_)?atom/, /topolog/]).some(({ path }) => path.endsWith('.ex'));
    return isConverted && file.path.endsWith('.exs') ? [] : [{ e, shape: 'list', by: 'libcluster' }];
  });
}

function nodeNameArgumentsIn(file: FileFacts): readonly NodeNameArgument[] {
  const captured = singleNodeFunctions
    .flatMap((name) => file.captures.get(name) ?? [])
    .flatMap((e): readonly NodeNameArgument[] => {
      const names = listGivenTo(file, e);
      return names && e.arity === 1 ? [{ e, names, shape: 'list', by: `\`${calledName(e)}\`` }] : [];
    });
  return [...callsTo(file, functionsTakingNodeNames).flatMap(nodeNameArgumentOfCall), ...captured];
}

function nodeNameArgumentOfCall(call: Call): readonly NodeNameArgument[] {
  const name = calledName(call);
  const e = name === changeConfig ? isAtom(call.args[0], 'extra_db_nodes') && call.args[1] : call.args[0];
  return e ? [{ e, shape: singleNodeFunctions.includes(name) ? 'one' : 'list', by: `\`${name}\`` }] : [];
}
