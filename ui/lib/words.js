// Numbers and times for people.

const whole = new Intl.NumberFormat('en');
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const collator = new Intl.Collator('en', { numeric: true });

/** @param {number} n */
export const number = (n) => whole.format(n);

/** @param {number} n */
export const rounded = (n) => (n >= 100 ? number(Math.round(n)) : short.format(n));

/** @param {number} n @param {string} one @param {string} [many] */
export const count = (n, one, many = `${one}s`) => `${number(n)} ${n === 1 ? one : many}`;

/** @param {number} bytes */
export function size(bytes) {
  if (bytes < 1024) return count(bytes, 'byte');
  return bytes < 1024 ** 2 ? `${rounded(bytes / 1024)} KiB` : `${rounded(bytes / 1024 ** 2)} MiB`;
}

/** @param {number} ms */
export function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 90) return `${seconds} s`;
  if (seconds < 90 * 60) return `${Math.round(seconds / 60)} min`;
  return seconds < 48 * 3600 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

/** @param {string} character */
function escaped(character) {
  const hex = character.charCodeAt(0).toString(16);
  return character < '\x80' ? `\\x${hex.padStart(2, '0')}` : `\\u${hex.padStart(4, '0')}`;
}

/**
 * Escapes control characters and bidirectional overrides as the CLI does, so that a name cannot pass for another one.
 * @param {string} text @param {boolean} [multiline] keeps line ends and tabs
 */
export const printable = (text, multiline = false) =>
  text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, (character) => (multiline && '\r\n\t'.includes(character) ? character : escaped(character)));

/** Escapes all spaces but a single plain one between words. @param {string} name */
export const distinct = (name) => name.replace(/(?<![^ ]) | (?![^ ])|[^\S ]|[\xad\u200b\u2060]/g, escaped);

/** @param {string} word of the API: 'under_replicated' */
export const spoken = (word) => word.replaceAll('_', ' ');

// The node's messages begin in lower case, and many with a name, which has to stay as it is.
const NO_NAME = /^(an?|all|another|authentication|does|each|expected|group|in|its?|no|node|only|sink|some|the|there|this|token|too) /;

/** @param {string} text */
export const sentence = (text) => text.replace(NO_NAME, (word) => word[0].toUpperCase() + word.slice(1)).replace(/[^.!?]$/, '$&.');

/** node-2 comes before node-10. @param {string | number} a @param {string | number} b */
export const compare = (a, b) => (typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b)));

/** A filter for this name, and not for longer ones. @param {string} name */
export const exactly = (name) => `"${name}"`;

/** @param {string} filter @returns {string | undefined} the name, if the filter is exactly(name) */
export const exactName = (filter) => /^"(.+)"$/.exec(filter)?.[1];
