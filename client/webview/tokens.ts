/** The tokens that tokens.css colours. A page has no parser, so they are found lexically. */
import { literalRangesIn } from '../../core/elixir/tokens';
import { languageOf } from '../../core/text/markdown';

interface Token {
  /** Undefined for plain text. */
  readonly kind?: string | undefined;
  readonly text: string;
}

/** In both patterns, a group's name is the CSS class of its token. */
const elixirPattern =
  /(?<atom>(?<![\w:]):[a-zA-Z_][\w@]*[?!]?|\b\w+[?!]?:(?=\s)|\b(?:true|false|nil)\b)|(?<keyword>@\w+|(?<![\w.])(?:def(?:p|module|macrop?|guardp?|struct|delegate|exception|impl)?|do|end|fn|case|cond|if|unless|else|with|for|when|in|and|or|not|try|catch|rescue|after|receive|raise|use|import|alias|require)(?![\w?!]))|(?<module>\b[A-Z]\w*|__[A-Z]+__)|(?<numeral>\b\d\w*(?:\.\d+)?)|(?<call>\b\w+[?!]?(?=\())/g;
/** For YAML, TOML, shell scripts and Dockerfiles. */
const deploymentPattern =
  /(?<comment>(?<!\S)#.*)|(?<string>"(?:\\.|[^"\\\n])*"|'[^'\n]*')|(?<atom>\b[\w./-]+(?=:\s| ?=))|(?<keyword>^[A-Z]+\b|\b(?:export|if|then|else|fi|case|esac)(?=\s))/gm;

/** Splits `text` without losing a character. */
export function tokensOf(path: string, text: string): readonly Token[] {
  return [...(languageOf(path) === 'elixir' ? elixirTokens(text) : matchedTokens(text, deploymentPattern))];
}

function* elixirTokens(text: string): Generator<Token> {
  let at = 0;
  for (const found of literalRangesIn(text)) {
    yield* matchedTokens(text.slice(at, found.start), elixirPattern);
    yield { kind: text[found.start] === '#' ? 'comment' : 'string', text: text.slice(found.start, found.end) };
    at = found.end;
  }
  yield* matchedTokens(text.slice(at), elixirPattern);
}

function* matchedTokens(text: string, pattern: RegExp): Generator<Token> {
  let at = 0;
  for (const { 0: found, index, groups = {} } of text.matchAll(pattern)) {
    yield { text: text.slice(at, index) };
    yield { kind: Object.keys(groups).find((kind) => groups[kind]), text: found };
    at = index + found.length;
  }
  yield { text: text.slice(at) };
}
