/** Builds tracks for reads that should be true on only one node, such as `leader?/0`, showing when they are true on several. */
import type { DrillHistory, Label, Timeline } from '../../history/drill';
import { exclusiveReadRecords } from '../../oracles/drill/exclusive-reads';
import { replay } from '../../oracles/drill/state';
import { calledFunctionName } from '../../oracles/drill/text';
import { recordChange, recordOnNodes, type SpanValue, type Track } from './spans';

export function exclusiveReadTracksOf(timeline: Timeline, history: DrillHistory): readonly Track[] {
  const tracks = new Map<number, Track>();
  for (const [{ type, at }, state] of replay(timeline)) {
    if (type !== 'calls' && type !== 'node') continue;
    for (const [call, { text }] of (history.drill.calls ?? []).entries()) {
      const nodes = [...(exclusiveReadRecords(history, state, call).find(({ trueOn }) => trueOn.size > 1)?.trueOn ?? [])].sort();
      if (nodes.length === 0 && !tracks.has(call)) continue;
      const title = calledFunctionName(text);
      const track: Track = tracks.get(call) ?? {
        title,
        isAbout: ({ kind, subject }) => kind === 'true-twice' && subject === title,
        names: 0,
        summary: [],
        byNode: new Map(),
      };
      tracks.set(call, track);
      recordChange(
        track.summary,
        at,
        nodes.length > 0 ? { kind: 'wrong', label: `true on ${nodes.join(', ')}`, short: 'true' } : undefined,
      );
      recordOnNodes(track.byNode, at, new Map<Label, SpanValue>(nodes.map((node) => [node, { kind: 'wrong', label: 'true' }])));
    }
  }
  return [...tracks.values()];
}
