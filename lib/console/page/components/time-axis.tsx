import { timeOrDateText } from '../format/time.js';

/** The horizontal axis of a chart that ends now. */
export const TimeAxis = ({ from, until }: { readonly from: number; readonly until: number }) => (
  <p class="lane-times soft">
    <span>{timeOrDateText(from, until)}</span>
    <span>{timeOrDateText((from + until) / 2, until)}</span>
    <span>now</span>
  </p>
);
