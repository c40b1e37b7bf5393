/** Recognises what the output flags write, in this release and in earlier ones, so that they replace nothing else. */

const count = String.raw`[\d,]+`;
const severity = '(?:error|warning|info|hint)';

const findingCounts = `(?:No findings|${count} ${severity}s?(?:, ${count} ${severity}s?)*)`;

/** The last line of `check`. */
const checkSummary = new RegExp(String.raw`^${findingCounts}(?: in ${count} files?)?(?: \(.*\))?\.(?: |$)`);

/** How the conclusions of the other commands start. */
const conclusions = [
  String.raw`${findingCounts}(?: left)?(?: \(.*\))?\.(?: |$)`,
  // doctor
  'No (?:contradiction found in the files|known cause in this log|cause found(?: in the running cluster)?)[.,]|Nothing was checked[. ]',
  'The (?:files do not show whether the nodes connect|nodes find each other through .+, but no deployment file sets)',
  // race and drill
  `(?:The|All ${count}|${count} of ${count}) (?:(?:saved )?race|drill)s? (?:failed|passed|reproduced)`,
  `No (?:new|other) failure|No (?:race|scenario) (?:ran|has a result)|${count} (?:scenario|drill)s?[,:] ${count} `,
  `(?:Raced|Ran) ${count} of ${count} .*before the time budget|(?:${count} of )?${count} stores? (?:failed|passed) on two nodes`,
  "Inconclusive: |The nodes survived, but |The application's code went unchecked",
  // verify
  String.raw`Fixed: .* (?:no longer fails|now passes) \(ran |Not reproduced: no race or|Worse: something that worked|Not fixed: it still fails`,
];
const conclusion = new RegExp(`^(?:${conclusions.join('|')})`);

const findingHead = new RegExp(String.raw`^${severity}\[[\w-]+\][: ]`);

/** Ends a report in prose that would not be recognised otherwise. */
const signature = 'Written by Netsplit.';

/** The `pretty` format. A note that quotes a report starts or ends in another way. */
function isProseReport(text: string): boolean {
  const lines = text.split('\n');
  const [first = '', last = ''] = [lines[0], lines.at(-1)];
  if (last === signature || (checkSummary.test(last) && (lines.length === 1 || findingHead.test(first)))) return true;
  const ending = text.split('\n\n').slice(-2).join('\n').split('\n');
  return !/^[#*<{[-]/.test(first) && [first, ...ending].some((line) => conclusion.test(line));
}

function isMarkdownReport(text: string): boolean {
  const [heading, first = ''] = text.split('\n\n', 2);
  return (
    heading === '## Netsplit' &&
    (/^(?:\| Severity +\| Place |- `.+`: )/.test(first) || [checkSummary, conclusion].some((each) => each.test(first.replaceAll('\\', ''))))
  );
}

/** `concise`, `github` and `jsonl`. */
const findingLine = new RegExp(
  String.raw`^(?:.+:\d+:\d+: ${severity}\[[\w-]+\] |::(?:error|warning|notice) file=.*,title=netsplit[ :]|\{"rule":"[\w-]+","severity":)`,
);

/** `json`, `gitlab`, `sarif` and `junit`. */
const documentPatterns = [
  /^\{\s*"version":\s*1,.*"findings":\s*\[.*"summary":\s*\{\s*"files":\s*\d+,\s*"error":/s,
  /^\[\s*(?:\]$|\{\s*"description":\s*"(?:[^"\\]|\\.)*",\s*"check_name":\s*"[\w-]+",\s*"fingerprint":\s*"[\da-f]{32}")/,
  /^\{.{0,400}"driver":\s*\{\s*"name":\s*"netsplit"/s,
  /^<\?xml[^>]*>\s*<testsuites name="netsplit"/,
];

/** `text` is trimmed, and has line feeds. A report counts in any format, since a script may change its format and keep the path. */
export function isReport(text: string): boolean {
  return (
    documentPatterns.some((pattern) => pattern.test(text)) ||
    text.split('\n').every((line) => findingLine.test(line)) ||
    isMarkdownReport(text) ||
    isProseReport(text)
  );
}

/** Returns a report in prose in a form that the next run will replace. */
export const recognisable = (report: string): string => (isReport(report.trim()) ? report : `${report}\n${signature}\n`);

export const isHistory = (text: string): boolean => /^\{\s*"format":\s*"netsplit-drill-history"/.test(text);

export const isPicture = (text: string): boolean => /^<!DOCTYPE html>.{0,1000}<title>netsplit drill: /is.test(text);
