/**
 * `netsplit init --assistant`: writes the skill file, and a section in AGENTS.md that points to it. Text that the user has edited is kept.
 */
import { existsSync, lstatSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { checksum } from '../../../core/text/checksum';
import { lineEnding } from '../../../core/text/positions';
import type { SourceText } from '../../../core/workspace/files';
import { agentsSection, skillMarkdown, skillPaths } from '../../../design/assistant/method';
import { type Section, sectionsOf } from '../../../design/shared/learnings';
import { replaceText, writeFile } from '../../../host/atomic-write';
import { readValidText, reasonOf } from '../../../host/disk';
import { saveSection } from '../design/knowledge-base';
import { Failure } from '../failure';
import type { Host } from '../terminal/host';
import { linkTarget } from './link-target';

export function writeAssistantInstructions(host: Host): void {
  // The skill comes first, so that no section points to a missing file.
  for (const name of skillPaths) host.note(`${name}: ${saveSkill(name, host.cwd)}`);
  const section = agentsSection(skillPaths.find((name) => existsSync(path.join(host.cwd, name))));
  saveSkillReference('AGENTS.md', section, host);
  if (existsSync(path.join(host.cwd, 'CLAUDE.md'))) saveSkillReference('CLAUDE.md', section, host);
  host.note('Now describe a symptom to your assistant. Its MCP server is `netsplit mcp`; `--allow-run` lets it run your code.');
}

function saveSkillReference(name: string, section: Section, host: Host): void {
  const found = sectionsOf(readIfExists(name, host.cwd)?.text ?? '').filter(({ id }) => id === section.id);
  // `saveSection` replaces the last intact section.
  const replaced = found.filter(({ intact }) => intact).at(-1);
  const body = `${section.body}\n\n<!-- netsplit:text sum=${checksumWithoutSpace(section.body)} -->`;
  const [given, target] = [path.join(host.cwd, name), linkTarget(name, host.cwd)];
  const isDangling = !existsSync(given) && lstatSync(given, { throwIfNoEntry: false }) !== undefined;
  if (isDangling && 'problem' in target) throw new Failure(`\`${name}\` cannot be written: ${target.problem}.`);
  if (found.length === 0 || (replaced && isUnedited(replaced.content, section)))
    saveSection(isDangling && 'file' in target ? target.file : given, { ...section, body }, host);
  else host.note(`${name}: kept, because its Netsplit section was edited. For the current text, delete the section and run this again.`);
}

const checksumWithoutSpace = (text: string): string => checksum(text.replace(/\s/g, ''));

/** The checksums of the sections that were released without a `netsplit:text` comment. New texts need no entry. */
const releasedChecksums = ['462298ff', '0ac25f83', 'fbc6ee91'];

/** Whether a section is as Netsplit wrote it, apart from white space. `intact` is not enough, because it also ignores punctuation. */
function isUnedited(content: string, section: Section): boolean {
  const [comment = '', stored] = /<!-- netsplit:text sum=(\w+) -->/.exec(content) ?? [];
  const actual = checksumWithoutSpace(content.replace(comment, ''));
  return [stored, checksumWithoutSpace(section.body), ...releasedChecksums].includes(actual);
}

/** Writes the skill file unless the user has edited it. Returns the outcome for the user, such as `created.` */
function saveSkill(name: string, cwd: string): string {
  const target = linkTarget(name, cwd);
  if ('problem' in target)
    return `skipped, because ${target.problem}. Copy the skill there yourself, or remove the link and run this again.`;
  const { file } = target;
  const old = readIfExists(name, cwd);
  const text = withChecksum(skillMarkdown());
  if (old) {
    const current = `${old.text.trim().replaceAll('\r\n', '\n')}\n`;
    if (current === text) return 'unchanged.';
    if (current !== withChecksum(current.slice(0, current.lastIndexOf(checksumOpening))))
      return 'kept, because it was edited. For the current text, delete it and run this again.';
  }
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    if (old && replaceText(file, old.text, text.replaceAll('\n', lineEnding(old.text)), cwd)) return 'updated.';
    if (!old && writeFile(file, text, 'nothing', cwd)) return 'created.';
  } catch (error) {
    throw new Failure(`\`${name}\` cannot be written: ${reasonOf(error)}.`);
  }
  throw new Failure(`\`${name}\` was changed by another program in the meantime. Run this again.`);
}

const checksumOpening = '\n<!-- netsplit:skill sum=';

/**
 * Appends a checksum, which distinguishes an older release's text from a user's edit. Unlike a section's checksum, it covers the front
 * matter too.
 */
const withChecksum = (text: string): string => `${text}${checksumOpening}${checksum(text)} -->\n`;

function readIfExists(name: string, cwd: string): SourceText | undefined {
  const file = path.join(cwd, name);
  if (!existsSync(file)) return undefined;
  const source = readValidText(file);
  if (source.kind !== 'text') throw new Failure(`\`${name}\` was not changed, because it cannot be read: ${source.reason}.`);
  return source;
}
