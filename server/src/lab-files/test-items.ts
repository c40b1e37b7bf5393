/** The races of a race file and the drills of a drill file, for the Testing view. The file is parsed, never run. */
import type { FileFacts } from '../../../core/elixir/facts';
import { descendants, stringValue } from '../../../core/elixir/ir';
import { lineAt, lineStarts } from '../../../core/text/positions';
import type { DrillsInFile, RaceOrDrillDeclaration, RacesInFile } from '../../../core/workspace/protocol';

export const racesIn = (file: FileFacts): RacesInFile => ({ races: declarationsIn(file, 'race'), isBroken: file.broken });

export const drillsIn = (file: FileFacts): DrillsInFile => ({ drills: declarationsIn(file, 'drill'), isBroken: file.broken });

function declarationsIn({ script, text }: FileFacts, keyword: string): readonly RaceOrDrillDeclaration[] {
  const starts = lineStarts(text);
  return [...descendants(script)].flatMap((e) => {
    const name = e.kind === 'call' && e.local && e.name === keyword ? stringValue(e.args[0]) : undefined;
    return name === undefined ? [] : [{ name, line: lineAt(starts, e.range.start), endLine: lineAt(starts, e.range.end) }];
  });
}
