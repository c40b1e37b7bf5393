/**
 * Reports an observed value that, on every node, still mentions a dead node exactly as when it was running. An entry that changed when the
 * node left (a status, a log line) shows that the application noticed.
 */
import { consoleLabel, type Label, type Observation } from '../../history/drill';
import { observations, targetOf } from './observed';
import type { LookOracle, OracleContext } from './problem';
import { stateOf } from './state';
import { nodesText } from './text';

interface NodeMention {
  readonly node: Label;
  /** The elements of the observed value that mention the node. */
  readonly text: string;
}

export const deadNodeOracle: LookOracle = (moment) => {
  const stale = unchangedMentions(moment).filter((mention) => reasonToTolerate(moment, mention) === undefined);
  if (stale.length === 0) return [];
  const dead = stale.map(({ node }) => node);
  return [
    {
      kind: 'dead-node',
      key: `dead-node ${dead}`,
      subject: moment.history.drill.expressions.observe?.text ?? '',
      place: targetOf(moment, 'observe'),
      nodes: [...moment.state.looks.keys()],
      dead,
      doubtful: true,
      details: [
        ...stale.map(({ node, text }) => `node ${node} is gone, and every node still has ${text}`),
        'If this is a record of the past, leave the node out of what you observe.',
      ],
    },
  ];
};

/** Returns a note for each mention of a dead node that is tolerated, with the reason. */
export function deadNodeNotes(moment: OracleContext): readonly string[] {
  return unchangedMentions(moment).flatMap((mention) => {
    const excuse = reasonToTolerate(moment, mention);
    const advice = 'If it must not, say so with `eventually`.';
    return excuse ? [`The observed value still names dead ${nodesText([mention.node])}, which is taken for ${excuse}. ${advice}`] : [];
  });
}

function mentionsOfNode(observation: Observation | undefined, node: Label) {
  return observation && 'digest' in observation ? observation.nodes?.[node] : undefined;
}

function unchangedMentions({ state, baseline }: OracleContext): readonly NodeMention[] {
  const all = observations(state).map(([, observation]) => observation);
  if (all.length === 0 || baseline.observationDrifts) return [];
  return [...state.nodes].flatMap(([node, now]) => {
    const before = now === 'killed' || now === 'stopped' ? mentionsOfNode(state.observedWith.get(node), node) : undefined;
    return before && all.every((each) => mentionsOfNode(each, node)?.digest === before.digest) ? [{ node, text: before.text }] : [];
  });
}

const historicalWordsPattern = /\b(?:logs?|history|audits?|events?|journal|trail|created|creator|origin|author|\w+(?:ed|en) by)\b/;

/**
 * Returns why the mention may be legitimate: it looks like configuration, a log or setup data. A value does not reveal whether it is
 * historical, so these get the benefit of the doubt.
 */
function reasonToTolerate({ history, state }: OracleContext, { node, text }: NodeMention): string | undefined {
  const { observe, setup } = history.drill.expressions;
  const alone = stateOf(history.control);
  const namedAlone = alone.expected && 'digest' in alone.expected ? Object.keys(alone.expected.nodes ?? {}) : [];
  if (namedAlone.some((label) => !alone.nodes.has(label))) return 'configuration, since it also names nodes that never ran';

  const words = `${observe?.text} ${text}`.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
  if (historicalWordsPattern.test(words.toLowerCase())) return 'a log or a history';

  const before = state.observedWith.get(node);
  const isOnlyName = before && 'text' in before && /^(?:\{:ok, |\[)?:?"?[\w-]+@[\w.-]+"?[}\]]?$/.test(before.text);
  const listsMembers = node === consoleLabel || [...state.looks.keys()].every((label) => mentionsOfNode(before, label));
  return setup && !isOnlyName && !listsMembers ? 'data that the setup stored' : undefined;
}
