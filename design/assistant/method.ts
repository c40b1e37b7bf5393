/** The forms in which coding assistants get the text of `method.md`. */
import source from './method.md?raw';

const bodies = new Map(
  source
    .split(/^## /m)
    .slice(1)
    .map((section) => [section.slice(0, section.indexOf('\n')), section.slice(section.indexOf('\n')).trim()]),
);

function bodyOf(heading: string): string {
  const body = bodies.get(heading);
  if (body === undefined) throw new Error(`method.md has no section "${heading}".`);
  return body;
}

const sections = (...headings: readonly string[]): string => headings.map((heading) => `## ${heading}\n\n${bodyOf(heading)}`).join('\n\n');

/** Some MCP clients truncate a server's instructions at 2 KB, so this has no examples. */
export const shortMethod: string = sections('Tools', 'Method');

const method = `${shortMethod}\n\n${sections('Run', 'Reproduce', 'Fix')}`;

export interface Task {
  readonly title: string;
  readonly description: string;
  /** The prompt's one optional argument. */
  readonly argument: { readonly name: string; readonly description: string };
}

export const tasks = {
  investigate: {
    title: 'Investigate',
    description: 'Reproduce a distributed bug on real nodes, fix it and verify the fix',
    argument: { name: 'symptom', description: 'What goes wrong, such as "sometimes we have two leaders"' },
  },
  review: {
    title: 'Review',
    description: 'Look for race and partition bugs, and reproduce them',
    argument: { name: 'focus', description: 'A path, feature or change; default: the whole project' },
  },
  design: {
    title: 'Design',
    description: 'Choose where shared state lives or which node runs a job, and test the choice',
    argument: { name: 'goal', description: 'What to build, such as "seat reservations"' },
  },
} satisfies Readonly<Record<string, Task>>;

/** `subject` is Markdown, in which the caller has quoted all code and logs. */
export function promptOf({ title }: Task, subject?: string): string {
  return [bodyOf(title), ...(subject ? [subject] : []), method].join('\n\n');
}
