import { useSyncExternalStore } from 'react';

/** These values follow the layout in timeline.css. */
const PAGE_PX_MAX = 1_720;
const NARROW_PX_MAX = 760;
const MARGINS_PX = { narrow: 32, wide: 170 };

/** Returns the width of the chart's lanes in pixels. */
export function useChartWidth(): number {
  const width = useSyncExternalStore(onResize, () => innerWidth);
  return Math.min(width, PAGE_PX_MAX) - (width <= NARROW_PX_MAX ? MARGINS_PX.narrow : MARGINS_PX.wide);
}

function onResize(listener: () => void): () => void {
  addEventListener('resize', listener);
  return () => removeEventListener('resize', listener);
}
