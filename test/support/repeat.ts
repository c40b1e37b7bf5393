/** Repeats example code many times, to expose analyses whose cost grows faster than the input. */
import type { Extract } from '../../core/elixir/extract';

/** Repeats the body of each function `times` times. A text without functions is repeated inside one new function. */
export function inOneFunction(text: string, times: number, extract: Extract): string {
  const { modules } = extract('lib/example.ex', text);
  const clauses = modules.flatMap((module) => module.functions).flatMap((def) => def.clauses);
  const bodies = clauses.map(({ clause }) => clause.body.range).filter(({ start, end }) => end > start);
  if (bodies.length === 0) return `def run(x) do\n${`${text}\n`.repeat(times)}end\n`;
  return bodies
    .sort((a, b) => b.start - a.start)
    .reduce((rest, { start, end }) => `${rest.slice(0, start)}(${`${text.slice(start, end)}\n`.repeat(times)})${rest.slice(end)}`, text);
}

/** Repeats the whole text `times` times, with distinct module and function names in each copy. */
export function inManyFunctions(text: string, times: number, extract: Extract): string {
  const { modules } = extract('lib/example.ex', text);
  if (modules.length === 0) return Array.from({ length: times }, (_, n) => `def run_${n}(x) do\n${text}\nend\n`).join('');
  const functions = modules.flatMap((module) => module.functions).filter((def) => def.callback === undefined && /^\w+$/.test(def.name));
  const names = new Set([...modules.map((module) => module.name.split('.')[0]), ...functions.map((def) => def.name)].filter(Boolean));
  if (names.size === 0) return `${text}\n`.repeat(times);
  const own = new RegExp(`\\b(?:${[...names].join('|')})\\b`, 'g');
  return Array.from({ length: times }, (_, n) => `${text.replace(own, (name) => `${name}_${n}`)}\n`).join('');
}
