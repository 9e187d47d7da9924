// Line drawings on a grid of 24.
import { h } from '../lib/dom.js';

/** @type {Record<string, string>} */
const PATHS = {
  overview: 'M3 12h4l3-7 4 14 3-7h4',
  nodes: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01',
  partitions: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  groups: 'M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3',
  services: 'M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9',
  values: 'M9 4C5 4 8 12 4 12c4 0 1 8 5 8M15 4c4 0 1 8 5 8-4 0-1 8-5 8',
  locks: 'M5 11h14v9H5zM8 11V8a4 4 0 018 0v3',
  sinks: 'M9 3v5M15 3v5M6 8h12v4a6 6 0 01-12 0zM12 18v3',
  events: 'M4 6h.01M4 12h.01M4 18h.01M9 6h11M9 12h11M9 18h11',
  simulate: 'M9 3h6M10 3v6l-5 10a1.4 1.4 0 001 2h12a1.4 1.4 0 001-2L14 9V3M8 15h8',
  folder: 'M3 6h6l2 2h10v11H3z',
  file: 'M6 3h8l4 4v14H6zM14 3v4h4',
  good: 'M5 12.5l5 5 9-10',
  warn: 'M12 4l9 16H3zM12 10v4M12 17h.01',
  unknown: 'M8 9a4 4 0 116 3.5c-1.5.8-2 1.5-2 3M12 19h.01',
  theme: 'M20 14A8 8 0 1110 4a7 7 0 0010 10z',
};

/** @param {string} name */
export const icon = (name) => h('svg.icon', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, h('path', { d: PATHS[name] }));
