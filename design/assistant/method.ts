/** Builds MCP instructions, prompts, a skill and an `AGENTS.md` section for coding assistants from `method.md`. */
import type { Section } from '../shared/learnings';
import source from './method.md?raw';

const sectionBodies = new Map(
  source
    .split(/^## /m)
    .slice(1)
    .map((section) => [section.slice(0, section.indexOf('\n')), section.slice(section.indexOf('\n')).trim()]),
);

function sectionBodyOf(heading: string): string {
  const body = sectionBodies.get(heading);
  if (body === undefined) throw new Error(`method.md has no section "${heading}".`);
  return body;
}

const joinSections = (...headings: readonly string[]): string =>
  headings.map((heading) => `## ${heading}\n\n${sectionBodyOf(heading)}`).join('\n\n');

/** The method without its examples, because some MCP clients truncate a server's instructions at 2 KB. */
export const shortMethod: string = joinSections('Tools', 'Method');

const fullMethod = ['Tools', 'Method', 'Run', 'Reproduce', 'Fix'];

export interface Task {
  readonly title: string;
  readonly description: string;
  /** The headings of the sections that the task needs, besides its own. */
  readonly needs: readonly string[];
  /** The prompt's one optional argument. */
  readonly argument: { readonly name: string; readonly description: string };
}

export const tasks = {
  investigate: {
    title: 'Investigate',
    description: 'Reproduce a distributed bug on real nodes, fix it and verify the fix',
    needs: fullMethod,
    argument: { name: 'symptom', description: 'What goes wrong, such as "sometimes we have two leaders"' },
  },
  review: {
    title: 'Review',
    description: 'Look for race and partition bugs in your change, or in the files that you name',
    needs: ['Read the code'],
    argument: { name: 'focus', description: 'Files or a feature; default: the branch, with what is uncommitted and new' },
  },
  design: {
    title: 'Design',
    description: 'Choose where shared state lives or which node runs a job, and test the choice',
    needs: fullMethod,
    argument: { name: 'goal', description: 'What to build, such as "seat reservations"' },
  },
} satisfies Readonly<Record<string, Task>>;

export type TaskName = keyof typeof tasks;

const joinPrompt = (title: string, subject: string | undefined, headings: readonly string[]): string =>
  [sectionBodyOf(title), subject, joinSections(...new Set(headings))].filter(Boolean).join('\n\n');

/** Builds an MCP prompt, which has the whole method. `subject` is Markdown, in which the caller has already quoted all code and logs. */
export const promptOf = ({ title, needs }: Task, subject?: string): string => joinPrompt(title, subject, [...needs, ...fullMethod]);

/** `canMark` asks a review to underline its suspicions. */
const editorSectionsOf = (name: TaskName, canMark: boolean): readonly string[] =>
  name === 'review' && canMark ? [...tasks[name].needs, 'Underline'] : tasks[name].needs;

/** Builds the prompt that the editor copies, or types into a chat without prompt files. It has the whole method. */
export const editorPromptOf = (name: TaskName, subject: string, canMark: boolean): string =>
  joinPrompt(tasks[name].title, subject, [...editorSectionsOf(name, canMark), ...fullMethod]);

/** The skill is written to both paths: Codex reads only the first, and Claude Code only the second. */
export const skillPaths = ['.agents/skills/netsplit/SKILL.md', '.claude/skills/netsplit/SKILL.md'] as const;

/** Assistants read this section of `AGENTS.md` before every task, so it lists the tools and leaves the method to the skill file. */
export const agentsSection = (skillPath: string | undefined): Section => ({
  id: 'assistant',
  heading: '## Distributed Elixir',
  body: `This code runs on several nodes. For a bug, review or design across nodes or concurrent calls, first read
${skillPath ? `\`${skillPath}\`` : 'the instructions of the MCP server'}.

${sectionBodyOf('Tools')}`,
});

/** Quotes the description as JSON, since a JSON string is also a valid YAML string. */
const frontMatter = (name: string, description: string): string => `---\nname: ${name}\ndescription: ${JSON.stringify(description)}\n---`;

/** Returns `SKILL.md` in the Agent Skills format. An assistant decides from the description alone whether to load it. */
export function skillMarkdown(): string {
  const description =
    'Reproduces bugs of distributed Elixir on real nodes, and verifies their fixes. Use it for two leaders, lost updates, duplicate jobs, races, nodes that disagree, or state lost in a partition or deploy, and to review or design clustered code.';
  const requests = Object.values(tasks).map(({ title }) => `### ${title}\n\n${sectionBodyOf(title)}`);
  return `${[frontMatter('netsplit', description), '# Netsplit', joinSections(...fullMethod, 'Read the code'), '## Tasks', 'Do the one that the user asked for.', ...requests].join('\n\n')}\n`;
}

/** VS Code's prompt files, by file name. Each has only its task's sections; the chat adds what the user types after the slash command. */
export function promptFiles(): readonly (readonly [name: string, text: string])[] {
  return (Object.keys(tasks) as TaskName[]).map((name) => [
    `netsplit-${name}.prompt.md`,
    `${frontMatter(`netsplit-${name}`, tasks[name].description)}\n\n${joinPrompt(tasks[name].title, undefined, editorSectionsOf(name, true))}\n`,
  ]);
}
