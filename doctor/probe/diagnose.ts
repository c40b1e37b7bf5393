/** Derives causes from the probe's output, and merges them with those from logs. */
import type { Formation } from '../../core/project/formation/model';
import { mask } from '../../core/text/mask';
import type { Likelihood, NodeView, Observation } from '../diagnosis';
import type { ProbedState } from '../log/log-line';
import { hostOf } from '../log/node-names';
import { compareSuspects, likelihoods, type Suspect } from '../log/suspects';
import { clockClues } from './clocks';
import { groupBy, type ProbeClue } from './clue';
import { areLinked, type Cluster, clusterOf, linkCountOf, reaches } from './cluster';
import { formationClues } from './formation';
import { globalNameClues } from './global';
import { limitClues } from './limits';
import { linkClues } from './links';
import { mnesiaClues } from './mnesia';
import { ProbeOutputError } from './output';
import { raClues } from './ra';
import { reachabilityClues } from './reach';
import type { Report } from './report';
import { settingClues } from './settings';
import { stallClues } from './stalls';
import { nodeConnectionsOf, openQuestions } from './views';

export interface ProbeDiagnosis {
  readonly suspects: readonly Suspect[];
  readonly unknown: readonly string[];
  readonly nodes: readonly NodeView[];
  readonly cluster: Cluster;
  readonly present: ProbedState;
}

/** Diagnoses the probe's reports. Throws a `ProbeOutputError` if they contain neither a node of the application nor any clue. */
export function diagnoseReports(reports: readonly Report[], formation?: Formation): ProbeDiagnosis {
  const cluster = clusterOf(reports);
  const signs = [
    ...limitClues(cluster),
    ...stallClues(cluster),
    ...linkClues(cluster),
    ...reachabilityClues(cluster),
    ...settingClues(cluster),
    ...clockClues(cluster),
    ...raClues(cluster),
    ...mnesiaClues(cluster),
    ...globalNameClues(cluster),
    ...(formation ? formationClues(cluster, formation) : []),
  ];
  if (cluster.members.length === 0 && signs.length === 0) {
    throw new ProbeOutputError(
      'The probe reached no node of the application. Without a terminal, a remote shell may run it on its own node: use `bin/APP rpc` instead.',
    );
  }
  const groups = [...groupBy(signs, ({ cause }) => cause)];
  return {
    // A negative order ranks these before equally likely causes from logs, because the probe shows the current state.
    suspects: groups.map(([id, all], index) => suspectOf(id, leastConnectedFirst(all, cluster), index - groups.length)),
    unknown: openQuestions(cluster, formation).map(mask),
    nodes: nodeConnectionsOf(cluster),
    cluster,
    present: {
      names: cluster.names,
      areLinked: (a, b) => areLinked(cluster, a, b),
      reaches: (from, to) => reaches(cluster.member(from), to),
    },
  };
}

/** Sorts clues so that the node with the fewest connections comes first, because the confirming command targets the first one. */
function leastConnectedFirst(signs: readonly ProbeClue[], cluster: Cluster): readonly ProbeClue[] {
  const links = new Map([...groupBy(signs, ({ peer }) => peer).keys()].map((peer) => [peer, linkCountOf(cluster, peer)]));
  const rank = ({ peer = '' }: ProbeClue) => links.get(peer) ?? cluster.names.length;
  return [...signs].sort((a, b) => rank(a) - rank(b));
}

const maxEvidenceItems = 5;

/** The evidence limit for the probe and for the logs, each, when both show a cause. */
const maxEvidencePerSource = 3;

const highestLikelihood = (all: readonly { readonly likelihood: Likelihood }[]): Likelihood =>
  likelihoods.find((level) => all.some(({ likelihood }) => likelihood === level)) ?? 'possible';

function suspectOf(id: string, signs: readonly ProbeClue[], order: number): Suspect {
  const likelihood = highestLikelihood(signs);
  const shown = [...new Map(signs.filter((sign) => sign.likelihood === likelihood).map((sign) => [sign.text, sign])).values()];
  const evidence = shown.slice(0, maxEvidenceItems).map(({ text, place }): Observation => ({ text: mask(text), ...(place && { place }) }));
  if (shown.length > maxEvidenceItems) evidence.push({ text: `The probe shows ${shown.length - maxEvidenceItems} more of this kind.` });
  const peer = shown.find((sign) => sign.peer !== undefined)?.peer;
  const { server, setting, process: registered } = shown[0] ?? {};
  const placeholders = {
    ...(peer !== undefined && { PEER: peer, HOST: hostOf(peer) }),
    ...(server !== undefined && { RA_NAME: server }),
    ...(registered !== undefined && { PROCESS: registered }),
    ...(setting !== undefined && { SETTING: setting }),
  };
  return { id, likelihood, order, evidence, placeholders };
}

/** Merges suspects from the probe and the logs. A cause found by both combines their evidence, and ranks higher. */
export function joinSuspects(probed: readonly Suspect[], logged: readonly Suspect[]): readonly Suspect[] {
  return [...groupBy([...probed, ...logged], ({ id }) => id)].map(([id, same]) => {
    const sorted = [...same].sort(compareSuspects);
    const telling = sorted.filter(({ likelihood }) => likelihood !== 'possible' || highestLikelihood(same) === 'possible');
    return {
      id,
      likelihood: highestLikelihood(same),
      order: (sorted[0]?.order ?? 0) - (same.length > 1 ? probed.length : 0),
      evidence: telling.flatMap(({ evidence }) => (telling.length > 1 ? evidence.slice(0, maxEvidencePerSource) : evidence)),
      placeholders: Object.assign({}, ...sorted.map(({ placeholders }) => placeholders).reverse()),
    };
  });
}
