/** Reads the `console` blocks of the manual, and compares what they show with a command's output. */
import { splitShellWords } from '../../cli/src/action/words';

export interface Step {
  readonly command: string;
  readonly words: readonly string[];
  readonly shown: string;
}

export function stepsOf(block: string): readonly Step[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((text) => {
      const [command = '', ...output] = text.split('\n');
      return { command, words: splitShellWords(command.replace(/^mix (?=netsplit)| {2}#.*/g, '')), shown: output.join('\n') };
    });
}

const unwrapped = (text: string): string => text.replace(/\s+/g, ' ').trim();

/** Whether `shown` is all of `printed`, where `…` stands for any text and lines may be wrapped differently. */
export function shows(shown: string, printed: string): boolean {
  const parts = shown.split('…').map((part) => unwrapped(part).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(unwrapped(printed));
}
