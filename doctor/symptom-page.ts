/** Reads a symptom from its Markdown file in `symptoms`. */
import { type Document, Prose, type Section } from '../design/shared/prose';
import {
  clockSkewAdvice,
  iptablesPartitionAdvice,
  remoteObserverAdvice,
  toxiproxyPartitionAdvice,
  traceCorrelationAdvice,
} from '../design/shared/tools';
import shared from './checks.md';
import type { KnownLine } from './log/log-line';
import type { Hypothesis, Symptom } from './symptom';

export const symptomTemplateVariables = {
  clockSkew: clockSkewAdvice,
  iptablesPartition: iptablesPartitionAdvice,
  traceCorrelation: traceCorrelationAdvice,
  remoteObserver: remoteObserverAdvice('my_app'),
  postgresPartition: toxiproxyPartitionAdvice('Postgres'),
  redisPartition: toxiproxyPartitionAdvice('Redis'),
};

const optionalSteps = ['Quorum', 'Timing', 'Trace', 'Observe', 'Partition'] as const;
export const symptomLabels = ['Looks like', 'Reproduce', 'Logs', ...optionalSteps, 'Verify', 'Prevent'] as const;
export const causeLabels = ['Id', 'Why', 'Rules', 'Look', 'Look on the peer', 'Shows', 'Fix'] as const;

/** The file name gives the symptom's id, and each section describes one cause. */
export function symptomOf(page: Document, lines?: readonly KnownLine[]): Symptom {
  const prose = new Prose<(typeof symptomLabels)[number]>(page, shared, symptomTemplateVariables);
  const steps = optionalSteps.flatMap((label) => (prose.has(label) ? [[label.toLowerCase(), prose.text(label)]] : []));
  return {
    id: page.file.replace(/^.*\/|\.md$/g, ''),
    title: page.title,
    looksLike: prose.text('Looks like'),
    hypotheses: page.sections.map((section) => hypothesisOf(page, section)),
    ...(lines && { lines }),
    steps: { reproduce: prose.text('Reproduce'), logs: prose.text('Logs'), ...Object.fromEntries(steps) },
    verify: prose.text('Verify'),
    prevent: prose.text('Prevent'),
  };
}

function hypothesisOf(page: Document, section: Section): Hypothesis {
  const prose = new Prose<(typeof causeLabels)[number]>(page, shared, symptomTemplateVariables, section);
  const onPeer = prose.has('Look on the peer');
  const look = onPeer ? 'Look on the peer' : 'Look';
  return {
    id: prose.text('Id'),
    cause: section.title,
    why: prose.text('Why'),
    rules: prose.has('Rules') ? prose.text('Rules').split(', ') : [],
    look: prose.text(look),
    ...(prose.language(look) === 'sh' && { shell: true }),
    ...(onPeer && { onPeer }),
    shows: prose.text('Shows'),
    fix: prose.text('Fix'),
  };
}
