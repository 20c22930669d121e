import type { UsagePart } from '@etcd-ops/http-api';
import { useEffect, useMemo, useRef, useState, type ReactNode, type RefObject } from 'react';
import { treemap } from './treemap.ts';

interface MapProps {
  parts: readonly UsagePart[];
  /** Returns the size that determines a part's area. A part of size 0 is left off the map. */
  sizeOf: (part: UsagePart) => number;
  /** Returns whether a part has shrunk. */
  isLess: (part: UsagePart) => boolean;
  nameOf: (part: UsagePart) => string;
  /** Text below the name. */
  describe: (part: UsagePart) => string;
  onOpen: (part: UsagePart) => void;
}

const RATIO = 3;

/** Draws the space usage as a treemap. The table below it has the same data for keyboards and screen readers. */
export function UsageMap({ parts, sizeOf, isLess, nameOf, describe, onOpen }: MapProps): ReactNode {
  const map = useRef<HTMLDivElement>(null);
  const ratio = useRatio(map);
  const boxes = useMemo(
    () =>
      treemap(
        parts.toSorted((left, right) => sizeOf(right) - sizeOf(left)),
        sizeOf,
        ratio,
      ),
    [parts, sizeOf, ratio],
  );
  return (
    <div ref={map} className="usage-map" aria-hidden="true">
      {boxes.map(({ item, left, top, width, height }) => (
        <button
          key={item.node ?? item.key ?? ''}
          type="button"
          tabIndex={-1}
          className={isLess(item) ? 'less' : undefined}
          title={`${nameOf(item)}\n${describe(item)}`}
          disabled={item.node === undefined && item.key === undefined}
          style={{ left: `${left}%`, top: `${top}%`, width: `${width}%`, height: `${height}%` }}
          onClick={() => onOpen(item)}
        >
          <b>{nameOf(item)}</b>
          <span>{describe(item)}</span>
        </button>
      ))}
    </div>
  );
}

/** Width of an element divided by its height. */
function useRatio(element: RefObject<HTMLElement | null>): number {
  const [ratio, setRatio] = useState(RATIO);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const { width, height } = entry!.contentRect;
      if (height > 0) setRatio(Math.round((width / height) * 10) / 10);
    });
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, [element]);
  return ratio;
}
