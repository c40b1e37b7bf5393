/** Decides whether a replicated session store, such as Pow's Mnesia cache, joins the other nodes. */

import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { alternativesOf, entriesOf, keyOf, type Value } from '../../../analysis/values/evaluation/value';
import { collect, type FileFacts } from '../../../elixir/facts';
import { isAtom } from '../../../elixir/ir';
import type { SessionStore } from '../../../libraries/library-file';
import { mnesiaCache } from '../../../libraries/pow';
import { childrenIn, specPartsOf } from '../../../project/children';
import { productionSettingsOf } from '../../../project/config';
import { runsInProduction } from '../../../project/environment';
import { clusterEvidenceOf, hasUnreachableNode, runsMultipleInstances } from '../../../project/evidence';
import type { ProjectFacts } from '../../../project/project';

type Peers = NonNullable<SessionStore['peers']>;

/** Whether several nodes keep sessions in the child, and nothing in the project gives it other nodes. */
export function runsWithoutPeers(project: ProjectFacts, child: string, { chosenBy, option }: Peers): boolean {
  const { code, config, dependencies, deploymentFiles } = project;
  const hasOtherNodes = runsMultipleInstances(project) || (clusterEvidenceOf(project) === 'signs' && !hasUnreachableNode(project));
  if (!hasOtherNodes) return false;
  const isChild = (value: Value): boolean => alternativesOf(value).some((each) => keyOf(each) === child);
  const isChosen =
    productionSettingsOf(config).some(({ keys, evaluated }) => keys.at(-1) === chosenBy && isChild(evaluated)) ||
    code.gather([chosenBy], moduleOptionsIn).includes(`${chosenBy} ${child}`);
  const isJoinedOtherwise = dependencies.has('mnesiac') || deploymentFiles.some(({ text }) => text.includes(option));
  return isChosen && !isJoinedOtherwise && code.gather([/extra_db_nodes|MnesiaCache|create_schema/], peerSourcesIn).length === 0;
}

/** Returns `key Module` for each option in the code, such as that of a plug, whose value is a module. */
function moduleOptionsIn(file: FileFacts): readonly string[] {
  return collect(file.path.endsWith('.ex') ? file.exprs : [], (e) =>
    e.kind === 'pair' && e.key.kind === 'atom' && e.value.kind === 'alias' && runsInProduction(file, e)
      ? `${e.key.value} ${e.value.name}`
      : [],
  );
}

/** Returns the offsets of production code that may join other nodes: it names some, or starts the cache with options that are not known. */
function peerSourcesIn(file: FileFacts): readonly number[] {
  const { child, option } = mnesiaCache;
  const starts = childrenIn(file).filter(({ module }) => module === child);
  const unset = new Set(file.exprs.flatMap((e) => (e.kind === 'pair' && isEmptyList(evaluate(file, e.value)) ? e.key : [])));
  return collect(file.exprs, (e) => {
    const argument = starts.some(({ range }) => range === e.range) ? specPartsOf(e)?.argument : undefined;
    const mayJoin = argument
      ? !areKnownOptions(evaluate(file, argument))
      : (isAtom(e, option) && !unset.has(e)) || (e.kind === 'call' && e.name === 'create_schema');
    return mayJoin && runsInProduction(file, e) ? e.range.start : [];
  });
}

const isEmptyList = (value: Value): boolean => value.kind === 'list' && !value.open && value.items.length === 0;

/** A map spec has the options inside a list of arguments. */
const areKnownOptions = (value: Value): boolean =>
  value.kind === 'list' && !value.open && (entriesOf(value) !== undefined || value.items.every(areKnownOptions));
