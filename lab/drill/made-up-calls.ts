/** Which of the calls that `--explore` made up a failure goes back to. The application may never make such a call. */
import type { DrillHistory, Timeline } from '../history/drill';
import type { Cause } from '../oracles/drill/causes';
import { cascadeMs } from '../oracles/drill/lifecycle';
import { subjectOf } from '../oracles/drill/names';
import { stateOf } from '../oracles/drill/state';
import { calledIn, listOf } from '../oracles/drill/text';

/** For a crash to be reported, or for a look to show a change, after the call has returned. */
const lagMs = 1000;

/** The details that name them. */
export function madeUpCallsOf({ explored, drill: { calls = [] } }: DrillHistory, timeline: Timeline, cause: Cause): readonly string[] {
  if (!explored) return [];
  const [{ problem, at, lasting }] = cause.sightings;
  const { events } = timeline;
  const crashes = events.flatMap((event) =>
    event.type === 'report' && event.report.kind === 'crash' && event.report.module === problem.module && event.at <= at ? event.at : [],
  );
  const record = [...stateOf(timeline).names.values()].find((each) => subjectOf(each) === problem.subject);
  const changes = problem.kind === 'state-reset' ? (record?.samples.map((sample) => sample.at) ?? []) : [];
  const times = [
    ...crashes.filter((time) => lasting || at - time <= cascadeMs).slice(0, 1),
    ...(record ? [record.firstSeenAt, ...changes.filter((time) => time <= (stateOf(timeline).setupAt ?? 0))] : []),
  ];
  // Reads run all the time, so only one that failed can be told from the others.
  const made = events
    .flatMap((event) => (event.type === 'calls' ? event.outcomes.map((outcome) => ({ ...event, ...outcome })) : []))
    .filter(({ call, error }) => calls[call]?.role !== 'read' || (error !== undefined && !record));
  const before = times.flatMap((time) => made.filter((each) => each.since <= time && time - each.at <= lagMs).at(-1)?.call ?? []);
  const failing = problem.kind === 'no-longer-works' ? calls.filter(({ text }) => calledIn(text) === problem.subject) : [];
  const texts = [...new Set([...failing, ...before.flatMap((call) => calls[call] ?? [])].map(({ text }) => text))];
  if (texts.length === 0) return [];
  const remedy = `If your application makes no such call, leave it out with --explore-without ${texts.map(calledIn).join(',')}`;
  return [`It followed ${listOf(texts, 3)}, which --explore made up. ${remedy}`];
}
