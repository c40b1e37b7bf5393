/** What the tool `race` answers, from the JSON of `netsplit race`. */

import type { Place } from '../../../lab/history/place';
import type { RaceFailure, ShownStep } from '../../../lab/race/result';
import { withoutMiddle } from '../lab/text';
import { printableLines } from '../terminal';
import { capped, findingsAndSummary, type JsonLab, most } from './lab-answer';

type JsonStep = Omit<ShownStep, 'place'> & Partial<Place>;

type JsonFailure = Pick<RaceFailure, 'message' | 'nodes' | 'differences'> & Place & { readonly steps: readonly JsonStep[] };

interface JsonRace extends JsonLab<{ readonly race: JsonFailure }> {
  readonly unexercised: readonly { readonly name: string }[];
  readonly coverage: readonly string[];
}

export function raceAnswer(report: JsonRace, notes: string): string {
  const names = report.unexercised.map(({ name }) => name);
  return printableLines(
    [
      ...findingsAndSummary(report, notes, ({ race }) => ({ ...race, details: detailsOf(race) })),
      ...capped(report.coverage, most.lines),
      ...(names.length > 0 ? [`Never exercised: ${capped(names, most.lines).join(', ')}`] : []),
    ].join('\n'),
  );
}

function detailsOf({ steps, nodes, differences }: JsonFailure): readonly string[] {
  const lines = steps.map(({ side, node, process, label, path, line }, index) => {
    const where = process === undefined ? '' : ` (in ${process}${nodes === 2 ? ` on node ${node}` : ''})`;
    return `${index + 1}. ${side}: ${label}${where}${path === undefined ? '' : ` ${path}:${line}`}`;
  });
  const kept = withoutMiddle(lines, most.steps, String);
  return [`Calls a and b, on ${nodes === 2 ? 'nodes a and b' : 'one node'}:`, ...kept, ...capped(differences, most.lines)];
}
