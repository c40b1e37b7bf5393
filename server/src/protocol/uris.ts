/** URIs of the protocol as places of the workspace, and back. */
import { URI } from 'vscode-uri';

export function placeOf(uri: URI): string {
  const path = uri.path.replace(/(?<=[^/:])\/+$/, '');
  if (uri.scheme !== 'file') return `${uri.scheme}://${uri.authority}${path.startsWith('/') ? '' : '/'}${path}`;
  // On Windows `/C:/shop` is `c:/shop`, as editors spell drives in several ways.
  return uri.authority ? `//${uri.authority}${path}` : path.replace(/^\/([A-Za-z]:)/, (_, drive: string) => drive.toLowerCase());
}

export function uriOf(place: string): URI {
  const [, scheme, authority = '', path = ''] = /^([\w+.-]{2,99}):\/\/([^/]*)([\s\S]*)/.exec(place) ?? [];
  return scheme === undefined ? URI.file(place) : URI.from({ scheme, authority, path });
}
