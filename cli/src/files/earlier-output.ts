/** Recognises what the output flags write, in this release and in earlier ones, so that they replace nothing else. */
import { createHash } from 'node:crypto';
import { isMarkdownReport, isPrettyReport, severity } from './unsigned-report';

/** The checksum shows that nothing was added or changed. It ignores white space, which git or an editor may change. */
const signatureOf = (report: string): string =>
  `Written by Netsplit (${createHash('sha256').update(report.replace(/\s/g, '').toWellFormed()).digest('hex').slice(0, 8)}).`;

/** In Markdown, the signature is a comment. */
const signatureLine = /\n(?:<!-- )?(Written by Netsplit \([\da-f]{8}\)\.)(?: -->)?\n?$/;

export const withoutSignature = (text: string): string => text.replace(signatureLine, '');

const isSigned = (text: string): boolean => signatureLine.exec(text)?.[1] === signatureOf(withoutSignature(text));

/** Returns a report in prose with its signature. The form alone does not show a note that continues a message. */
export const signed = (report: string, format: 'pretty' | 'markdown'): string =>
  `${report}\n${format === 'markdown' ? `<!-- ${signatureOf(report)} -->` : signatureOf(report)}\n`;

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
    isSigned(text) ||
    isMarkdownReport(text) ||
    isPrettyReport(text)
  );
}

export const isHistory = (text: string): boolean => /^\{\s*"format":\s*"netsplit-drill-history"/.test(text);

export const isPicture = (text: string): boolean => /^<!DOCTYPE html>.{0,1000}<title>netsplit drill: /is.test(text);
