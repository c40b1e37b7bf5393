/** Detects production Gossip topologies without a secret, which accept any datagram. */

import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { entriesOf, isNil, lookUp, textOf } from '../../../analysis/values/evaluation/value';
import { ancestorPairsOf, type FileFacts, parentOf } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import { application, gossip, supervisor } from '../../../libraries/libcluster';
import type { Context } from '../../../lint/rule';
import { effectiveSettingOf } from '../../../project/config';
import { environmentsAt, isInProduction } from '../../../project/environment';
import { type TopologyExpr, topologiesIn } from '../../../project/topologies';
import { isOneOf } from '../../../text/one-of';

export const isOpenGossip = (file: FileFacts, context: Context, topology: TopologyExpr): boolean =>
  lacksSecret(file, context, topology) && !hasNonGossipAlternative(file, topology);

function lacksSecret(file: FileFacts, context: Context, topology: TopologyExpr): boolean {
  const { strategy, strategyName, config } = topology;
  if (!strategy || strategyName !== gossip || !isInProduction(topology)) return false;
  const value = config && evaluate(file, config.value);
  if (value ? value.kind !== 'list' || value.open || !entriesOf(value) : topology.open) return false;
  const secret = lookUp(value, 'secret');
  const isLocal = /^127\./.test(textOf(lookUp(value, 'if_addr')) ?? '');
  if ((secret && !isNil(secret)) || isLocal || hasSecretElsewhere(context, topology.name) || isRedefinedLater(context, file, topology.name))
    return false;
  return !context.project || context.project.code.names(supervisor);
}

/** Whether the expression is under a condition other than the Mix environment. */
export const isConditional = (file: FileFacts, e: Expr): boolean =>
  [...ancestorPairsOf(file, e)].some(
    ([parent, at]) => isOneOf(parent.kind, 'if', 'case', 'cond') && environmentsAt(file, at) === environmentsAt(file, parent),
  );

/** Whether the file offers a non-Gossip production strategy as an alternative. Gossip is then usually only for trying the project out. */
function hasNonGossipAlternative(file: FileFacts, { options }: TopologyExpr): boolean {
  const listOf = (e: Expr): Expr | undefined => {
    const entry = parentOf(file, e);
    return entry && parentOf(file, entry);
  };
  return topologiesIn(file).some(
    (other) =>
      other.strategyName !== undefined &&
      other.strategyName !== gossip &&
      isInProduction(other) &&
      listOf(other.options) !== listOf(options),
  );
}

/** Whether another file of the configuration adds the secret. */
function hasSecretElsewhere({ project }: Context, name: string): boolean {
  return effectiveSettingOf(project?.config ?? [], application, ['topologies', name, 'config', 'secret']) !== undefined;
}

/** Whether a config file that production loads later redefines this topology. That definition is checked instead. */
function isRedefinedLater({ project }: Context, file: FileFacts, name: string): boolean {
  const isLater = (path: string): boolean => /(?:^|\/)config\/(?:runtime|releases|prod)\b/.test(path);
  return (
    !isLater(file.path) &&
    (project?.topologies ?? []).some((other) => other.name === name && isLater(other.path) && other.strategy !== undefined)
  );
}
