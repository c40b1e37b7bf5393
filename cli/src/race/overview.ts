/** The list that ends a race's report: one line for each finding. */
import { truncateLine } from '../../../core/text/words';
import { severityColour } from '../format/severity-colour';
import { type Colours, oneLine } from '../terminal/text';
import type { RaceFinding } from './findings';
import { withoutNamespaces } from './headline';

const maxPlaceWidth = 60;

export function overviewLines(findings: readonly { path: string; finding: RaceFinding }[], colours: Colours): readonly string[] {
  const rows = findings.map(({ path, finding }) => ({ ...finding, place: oneLine(`${path}:${finding.failure.place.line}`) }));
  const severityWidth = Math.max(...rows.map(({ severity }) => severity.length));
  const placeWidth = Math.max(...rows.map(({ place }) => (place.length > maxPlaceWidth ? 0 : place.length)));
  return rows.map(
    ({ severity, place, failure }) =>
      `  ${severityColour(colours, severity)(severity.padEnd(severityWidth))}  ${place.padEnd(placeWidth)}  ${headlineOf(failure)}`,
  );
}

/** The first sentence of the message, without namespaces and the words that most findings share. */
function headlineOf({ message, calls, isOnlyLog }: RaceFinding['failure']): string {
  const [sentence = ''] = oneLine(message).split(/\.(?: (?=[A-Z])|$)/);
  const short = withoutNamespaces(sentence, [calls.a, calls.b])
    .replace(' races with itself:', ' twice:')
    .replace(' races with ', ' with ')
    .replace('both calls succeed, but in any serial order one is refused', 'both succeed')
    .replace(/ where (?:any|a) serial order (?:creates|leaves) /, ' instead of ');
  return truncateLine(short, 200) + (isOnlyLog ? ' (only a log differs)' : '');
}
