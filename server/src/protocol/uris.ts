/** Converts between LSP URIs and the workspace's normalised paths ("places"). Only non-`file` paths keep their scheme. */
import { URI } from 'vscode-uri';

export function normalizedPathOf(uri: URI): string {
  const path = uri.path.replace(/(?<=[^/:])\/+$/, '');
  if (uri.scheme !== 'file') return `${uri.scheme}://${uri.authority}${path.startsWith('/') ? '' : '/'}${path}`;
  // Normalise the Windows path `/C:/shop` to `c:/shop`, because editors differ in how they write drive letters.
  return uri.authority ? `//${uri.authority}${path}` : path.replace(/^\/([A-Za-z]:)/, (_, drive: string) => drive.toLowerCase());
}

export function uriOf(place: string): URI {
  const [, scheme, authority = '', path = ''] = /^([\w+.-]{2,99}):\/\/([^/]*)([\s\S]*)/.exec(place) ?? [];
  return scheme === undefined ? URI.file(place) : URI.from({ scheme, authority, path });
}
