import { cachex } from '../../../core/libraries/cachex';
import { optionFrom } from '../option-page';
import page from './local-cache.md';

export const localCache = optionFrom(page, {
  decides: 'nobody',
  keeps: 'memory',
  propagationDelay: ['minutes', 'Each node returns its own copy until the expiry.'],
  partition: cachex.partition,
  references: cachex.references,
});
