/** The patterns by which VS Code indents Elixir. Each sees one line, so they also apply in a heredoc. */

/** Matches a line whose code, outside strings and before any comment, ends with `last`. */
const endingWith = (last: RegExp): RegExp =>
  new RegExp(String.raw`^(?:[^#"]|(?<=\?)[#"]|(?<!\?)"(?:[^"\\]|\\.)*")*(?:${last.source})\s*(?:#.*)?$`);

export const opensBlock = endingWith(/(?<![\w:.@])(?:do|else|rescue|catch|after|fn(?:\b(?:(?!->).)*->)?)/);

/** A clause is not a block: VS Code aligns `end` with the line that opened the block. */
export const opensClause = endingWith(/->/);

export const closesBlock = /^\s*(?:end|else|rescue|catch|after)(?![\w?!:])/;
