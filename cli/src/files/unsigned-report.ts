/**
 * Recognises a `pretty` or `markdown` report without a signature, such as redirected output or a file of 0.8.0, by its form. Each line must
 * have its place in that form, or it may be somebody's note.
 */

const count = String.raw`[\d,]+`;
export const severity = '(?:error|warning|info|hint)';

const anyOf = (...patterns: readonly string[]): string => `(?:${patterns.join('|')})`;
/** Includes the line feed. The lookahead keeps a later mismatch from trying each way to match this line. */
const line = (...patterns: readonly string[]): string => String.raw`(?:(?=${anyOf(...patterns)}\n).*\n)`;
const whole = (...patterns: readonly string[]): RegExp => new RegExp(`^${anyOf(...patterns)}$`);

const findingCounts = `(?:No findings|${count} ${severity}s?(?:, ${count} ${severity}s?)*)`;
const editCounts = String.raw`(?: \x60--fix[^.]+\.)?(?: \d+ ha(?:s|ve) a suggestion(?: with conflicts)?\.)* Apply one with \x60[^\x60]+\x60\.`;
const checkSummary = String.raw`${findingCounts} in ${count} files?(?: \(.*\))?\.(?:${editCounts})?`;
const noCause = 'No (?:contradiction found in the files|known cause in this log)[., ]';

/** How the conclusions of the other commands start, if they have no findings. */
const conclusions = [
  String.raw`${findingCounts}(?: left)?(?: \(.*\))?\.(?: |$)`,
  // doctor
  'No cause found(?: in the running cluster)?[.,]|Nothing was checked[. ]',
  'The (?:files do not show whether the nodes connect|nodes find each other through .+, but no deployment file sets)',
  // race and drill
  `(?:The|All ${count}|${count} of ${count}) (?:(?:saved )?race|drill)s? (?:failed|passed|reproduced)`,
  `Fixed ${count} findings? in |No (?:new|other) failure|No (?:race|scenario) (?:ran|has a result)|${count} (?:scenario|drill)s?[,:] ${count} `,
  `(?:Raced|Ran) ${count} of ${count} .*before the time budget|(?:${count} of )?${count} stores? (?:failed|passed) on two nodes`,
  "The nodes survived, but |The application's code went unchecked",
  // verify
  String.raw`Fixed: .* (?:no longer fails|now passes) \(ran |Not reproduced: no race or|Worse: something that worked|Not fixed: it still fails`,
];
const conclusion = `${anyOf(noCause, ...conclusions)}.*`;

const findingHead = line(String.raw`${severity}\[[\w-]+\]: .+`);
const placeAndFrame = `${line(String.raw` +--> .+:\d+`)}${line(String.raw` *\d+ \|(?: .*)?`, String.raw` +\|(?: +\^+)?`, ' +:')}*`;

const hunk = `${line(String.raw` {4,}@@ .+:\d+`)}${line(' {4,}(?:[-+].*)?', String.raw` {5,}(?!@@ |= [a-z ]+: )[^\s+-].*`)}*`;
const checkParagraph = whole(
  `${findingHead}${placeAndFrame}${anyOf(
    `${line(' += see: .+')}${placeAndFrame}`,
    `${line(' += suggestion: .+')}${line(' {4,}[^ @=].*')}?(?:${hunk})*`,
    `${line(' += suggestion with conflicts: .+')}${line(' +conflict at .+')}*`,
    line(' += (?:fix|note|drill|design): .+'),
  )}*`,
  `${line(String.raw`(?:info|hint)\[[\w-]+\] .+:\d+  .+`, '  = drill: .+')}+${line('For details, name the file or pass `--verbose`\\.')}`,
);

const doctorParagraph = whole(
  [
    line(String.raw`\d+\. \w+\[[\w-]+\]: .+`),
    line('   .+'),
    `${line('   --> .+')}*`,
    line('   = confirm: .+'),
    `${line(' {7}.*')}+`,
    line('   = if so: .+'),
    line('   = fix: .+'),
  ].join(''),
  `${line('To check', 'Not known', 'Nodes', 'What the files do not show', String.raw`Also possible \(.+\)`)}${line('  - .+')}+`,
  `${line('How the nodes meet: .+')}${line(String.raw`  \S.*  \(.*\)`)}+`,
  `${line('Ask a running node')}${line('  .+')}`,
  line(String.raw`\d+ causes fit this log\. .+`),
);

const time = String.raw`[\d.]+ s`;
const status = '(?:failed|passed|survived|inconclusive|fixed|known|info|not run|skipped)';
/** What a run says about its coverage. */
const gap = line(
  '(?:Not (?:raced|compared|checked|called|reported without --accept none):|No write was read back|Checked|Watched:?|Writes:) .+',
  String.raw`(?:The one checked write is|All \d+ checked writes are) in .+`,
);
const nextStep = line(
  String.raw`.*[Aa]fter your fix,? run (?:\x60.+\x60|the (?:drill|same command) again)\.`,
  String.raw`.*\x60--verbose\x60 says what a pass covers\.`,
  'Only .+ ran: remove .+ too\\.',
  'No state was compared: add .+',
);
/** A report that starts with a row has lost that row's indentation to trimming. */
const rowsOf = (rest: string): string => `(?:${line(`(?:^|  )${status}  ${rest}`)}${line(' {10,}\\S.*', String.raw`  line \d+, on .+`)}*)+`;
const labParagraph = whole(
  `${findingHead}${line('  [^ -].*')}?${placeAndFrame}${line('  [^ |].*')}*`,
  // The steps of a race, and those of a drill
  `${line(' {4,}(?:node a|.+, on (?:node a|one node)) .+')}${line(String.raw` +\d+  .+`, ' +[…(].+')}+`,
  `${line(` +${time}  .+`, ' +….+')}+`,
  // The evidence
  `${line('  .+')}*${line('  scenario: .+')}${line('    .+', '  same cause: .+')}*`,
  // The results of races, and those of a drill below its name, without and with `--verbose`
  rowsOf('.+'),
  `${line('.+')}?${rowsOf(`.+  ${time}(?:  .*)?`)}${gap}*`,
  `${line(String.raw`.+: \d+ nodes?(?:, split [\d |]+)?`)}${line(`  [a-z-]+ +${status}(?: .*)?`, ' {10,}.+')}+${gap}*`,
  `${line(String.raw`\d+ findings, the most serious first:`)}?${line(String.raw`  ${severity} +.+:\d+  .+`)}+`,
  `${gap}+`,
);

const checkEnd = whole(line(checkSummary, String.raw`${findingCounts}(?: \(.*\))?\.(?:${editCounts})?`));
const doctorEnd = whole(line(String.raw`${findingCounts}(?: \(.*\))?\. \d+ causes?\. .+`));
const labEnd = whole(`${gap}*${line(conclusion)}${nextStep}?`);
/** "No findings." or "The drill failed." alone could be anyone's note. */
const onlyLine = whole(line(`(?=No findings)${checkSummary}`, `${noCause}.*`));
const conclusionLine = whole(line(checkSummary, conclusion));

const paragraphsOf = (text: string): readonly string[] => text.split('\n\n').map((paragraph) => `${paragraph}\n`);

/** `text` is trimmed, and has line feeds. */
export function isPrettyReport(text: string): boolean {
  const paragraphs = paragraphsOf(text);
  const [first = '', ...afterFirst] = paragraphs;
  if (afterFirst.length === 0) return onlyLine.test(first);
  const endsIn = (end: RegExp, form: RegExp) => end.test(paragraphs.at(-1) ?? '') && paragraphs.slice(0, -1).every((one) => form.test(one));
  return (
    endsIn(checkEnd, checkParagraph) ||
    endsIn(doctorEnd, doctorParagraph) ||
    endsIn(labEnd, labParagraph) ||
    // `doctor` starts with its conclusion if it found no cause.
    (conclusionLine.test(first) && afterFirst.every((one) => doctorParagraph.test(one)))
  );
}

const cell = String.raw`(?:[^|\\\n]|\\.)*`;
const table = whole(
  line(String.raw`\| Severity \| Place \| Rule \| Message \|`) +
    line(String.raw`\|(?: --- \|){4}`) +
    `${line(String.raw`\| ${severity} \| \x60${cell}\x60 \| \x60[\w-]+\x60 \| ${cell} \|`)}+`,
);
const problemList = whole(`${line('- `.+`: .+')}+`);
/** A list is Netsplit's only if the conclusion says that something was left out. */
const admitsProblems = /\([^()]{0,200}\bfiles?\b|inconclusive|not run/i;

export function isMarkdownReport(text: string): boolean {
  const [heading, ...paragraphs] = paragraphsOf(text);
  const concludes = (paragraph = '') => conclusionLine.test(paragraph.replaceAll('\\', ''));
  // The conclusion comes before the table if advice ends the report.
  const hasAdvice = concludes(paragraphs[0]) && table.test(paragraphs[1] ?? '') && /^.+\n$/.test(paragraphs.at(-1) ?? '');
  const [summary = '', body] = hasAdvice ? [paragraphs[0], paragraphs.slice(1, -1)] : [paragraphs.at(-1), paragraphs.slice(0, -1)];
  const isOwn = (paragraph: string) => table.test(paragraph) || (problemList.test(paragraph) && admitsProblems.test(summary));
  return (
    heading === '## Netsplit\n' && (concludes(summary) || (body.length > 0 && /^Inconclusive: .+\n$/.test(summary))) && body.every(isOwn)
  );
}
