/** Code listings with syntax colours. The page has no parser, so the tokens are found lexically. */
import { html, type TemplateResult } from 'lit';
import { languageOf } from '../../../core/text/markdown';
import { nextLiteral } from '../../../design/code/source';
import { listing } from '../parts';

type Piece = string | TemplateResult;

/** In both patterns, a group's name is the CSS class of its token. */
const elixirPattern =
  /(?<atom>(?<![\w:]):[a-zA-Z_][\w@]*[?!]?|\b\w+[?!]?:(?=\s)|\b(?:true|false|nil)\b)|(?<keyword>@\w+|(?<![\w.])(?:def(?:p|module|macrop?|guardp?|struct|delegate|exception|impl)?|do|end|fn|case|cond|if|unless|else|with|for|when|in|and|or|not|try|catch|rescue|after|receive|raise|use|import|alias|require)(?![\w?!]))|(?<module>\b[A-Z]\w*|__[A-Z]+__)|(?<numeral>\b\d\w*(?:\.\d+)?)|(?<call>\b\w+[?!]?(?=\())/g;
/** For YAML, TOML, shell scripts and Dockerfiles. */
const deploymentPattern =
  /(?<comment>(?<!\S)#.*)|(?<string>"(?:\\.|[^"\\\n])*"|'[^'\n]*')|(?<atom>\b[\w./-]+(?=:\s| ?=))|(?<keyword>^[A-Z]+\b|\b(?:export|if|then|else|fi|case|esac)(?=\s))/gm;

export function colouredListing(path: string, text: string): TemplateResult {
  return listing(path, languageOf(path) === 'elixir' ? [...elixirPieces(text)] : [...pieces(text, deploymentPattern)]);
}

const token = (kind: string, text: string): Piece => html`<span class="token ${kind}">${text}</span>`;

function* elixirPieces(text: string): Generator<Piece> {
  let at = 0;
  for (let found = nextLiteral(text, 0); found; found = nextLiteral(text, at)) {
    yield* pieces(text.slice(at, found.start), elixirPattern);
    yield token(text[found.start] === '#' ? 'comment' : 'string', text.slice(found.start, found.end));
    at = found.end;
  }
  yield* pieces(text.slice(at), elixirPattern);
}

function* pieces(text: string, pattern: RegExp): Generator<Piece> {
  let at = 0;
  for (const { 0: found, index, groups = {} } of text.matchAll(pattern)) {
    yield text.slice(at, index);
    yield token(Object.keys(groups).find((kind) => groups[kind]) ?? '', found);
    at = index + found.length;
  }
  yield text.slice(at);
}
