/** Peerage: node discovery. */
import type { Packages } from './library';

export const packages: Packages = { peerage: { cluster: true, discovery: 'by itself' } };
