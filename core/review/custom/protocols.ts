/** Detects custom Raft, Paxos and message-based elections by their identifiers. Does not check their correctness. */

import { roleOf } from '../../analysis/sources/file-role';
import { lockOf } from '../../analysis/stores/lock-operations';
import type { Code } from '../../analysis/summaries/project-code';
import { splitIntoWords } from '../../analysis/values/name-words';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { singleHolderLibraries } from '../../libraries/kinds';
import type { PartKind } from '../../libraries/part';
import { membership } from '../../libraries/ra';
import { clusterNameOf } from '../../project/usage/cluster-names';
import { messagesOtherNode, remotenessOf } from '../../project/usage/remote-targets';
import { type CustomComponent, enclosingNameOf } from './component';
import { electionsOf } from './elections';
import { externalLockOf } from './lock-kinds';

const customElectionKind: PartKind = {
  id: 'own-election',
  heading: 'Custom election by messages',
  purpose: 'one holder',
  partition: {
    majority: 'Can elect a leader among the nodes that answer.',
    minority: 'Can have a leader too, unless this code requires a majority of the configured nodes.',
    heal: 'This code must make one leader step down.',
  },
  glance: ['Can elect a leader', 'Stops only if this code requires a majority', 'Up to this code'],
  needs: ['Replies from a majority of the configured nodes, checked before the leader acts.'],
  alternatives: singleHolderLibraries,
};

const customConsensusKind: PartKind = {
  ...customElectionKind,
  id: 'own-consensus',
  heading: 'Custom Raft or Paxos',
  needs: ['A majority of the configured nodes for each vote and commit.', 'Terms, votes and the log on disk before each reply.'],
};

export const protocolKinds: readonly PartKind[] = [customConsensusKind, customElectionKind];

/** A file matches a protocol if every pattern matches one of its identifiers. The first pattern's match is the reported location. */
const raftVocabulary = [
  /\b(?:(?:request|ask for) votes?|vote (?:request|granted)|voted for)\b/,
  /\b(?:term|epoch)\b/,
  /\b(?:leader|follower|append entries)\b/,
];
const paxosVocabulary = [
  /\bpromised?\b/,
  /\bprepare\b/,
  /\baccept(?:ed)?\b/,
  /\b(?:ballot|proposal|proposer|acceptor)\b/,
  /\b(?:quorum|majority|nodes|peers|acceptors)\b/,
];
const electionVocabulary = [/\belect(?:ion)?\b/, /\b(?:leader|coordinator|master)\b/];

export function protocolsOf(code: Code): readonly CustomComponent[] {
  const found = code
    .gather([/vote|promise|(?<!s)elect/i, /leader|follower|coordinator|master|entries|ballot|propos|acceptor/i], protocolsIn)
    .filter(({ path }) => roleOf(path) === 'production');
  const voting = found.filter(({ isConsensus }) => isConsensus);
  if (voting.length > 0 || found.length === 0) return voting.map(({ at, path }) => ({ ...at, path, kind: customConsensusKind }));
  const picked = new Set(electionsOf(code).map(({ path }) => path));
  return found.flatMap(({ at, path }) => (picked.has(path) ? [] : { ...at, path, kind: customElectionKind }));
}

function protocolsIn(file: FileFacts) {
  const exprs = file.exprs.filter((e) => functionClauseOf(file, e));
  if (exprs.some((e) => e.kind === 'call' && `${e.module}.${e.name}`.search(membership.words) === 0)) return [];
  const names = exprs.map((e) => splitIntoWords(e.kind === 'atom' ? e.value : 'name' in e ? e.name : '').join(' '));
  const placeUsingAll = (patterns: readonly RegExp[]): Expr | undefined => {
    const places = patterns.map((pattern) => exprs[names.findIndex((name) => pattern.test(name))]);
    return places.includes(undefined) ? undefined : places[0];
  };
  const vote = placeUsingAll(raftVocabulary) ?? placeUsingAll(paxosVocabulary);
  const e = vote ?? placeUsingAll(electionVocabulary);
  if (!e || (!vote && (!exprs.some((each) => reachesPeer(file, each)) || file.exprs.some((each) => usesLockOrRegistry(file, each)))))
    return [];
  return [{ isConsensus: vote !== undefined, path: file.path, at: { name: enclosingNameOf(file, e), range: e.range } }];
}

const reachesPeer = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'call' &&
  (hasAnyEffect(e, 'runs on other nodes') ||
    /^(?:abcast|multi_call)$/.test(e.name) ||
    messagesOtherNode(file, e) ||
    (/^(?:send|cast|call)$/.test(e.name) && e.args[0] !== undefined && remotenessOf(file, e.args[0]) === 'node'));

/** Whether the expression takes a lock or uses a cluster-wide name, which suggests that the leader is not elected by messages. */
const usesLockOrRegistry = (file: FileFacts, e: Expr): boolean =>
  Boolean(
    lockOf(file, e) ??
      externalLockOf(file, e) ??
      (e.kind === 'call' ? hasAnyEffect(e, 'registers name') : e.kind === 'tuple' && clusterNameOf(file, e)),
  );
