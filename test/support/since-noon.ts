import { NOON } from './planner/planner-samples.js';

/** Minutes and seconds of a story, such as `1:16`. */
export const sinceNoon = (now: number): string => {
  const seconds = Math.round((now - NOON) / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
};
